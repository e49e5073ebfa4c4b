using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// The file in which a log directory keeps copies of small writes until their segments are synced.
/// <see cref="SharedSyncs"/> explains its use. Entries collect in memory, and one write adds them all.
/// </summary>
/// <remarks>
/// <para>
/// A full journal begins again at its start, because overwriting a file needs neither new blocks nor new
/// pages. The generation of the entries is random, since an old record could otherwise pose as the next
/// entry.
/// </para>
/// <para>
/// The <see cref="JournalContents">header</see> reveals damage to the entries. A kept number reveals the loss
/// of the header or the whole file: that number exists only while the header is durable.
/// </para>
/// </remarks>
internal sealed class SyncJournal(IShard shard, IDisk disk, DiskRoom room)
{
    public const string FileName = "sync-journal";

    /// <summary>The file never grows beyond this size.</summary>
    public const int SizeBytesMax = 16 * 1024 * 1024;

    /// <summary>Bounds the memory of the entries that wait for their write.</summary>
    private const int PendingBytesMax = 2 * 1024 * 1024;

    private Entries _pending = new();
    private Entries _writing = new();
    private IFile? _file;    // created at the first write
    private int _endBytes;    // of this generation's entries
    private int _unnotedBytes;    // a synced end that the header lacks, or 0
    private ulong _generation;
    private IKeptNumber? _headerProof;

    /// <summary>Whether the file has bytes, also of entries that no longer count.</summary>
    public bool HasBytes => _file?.Length > 0;

    private int NextEndBytes => int.Max(_endBytes, JournalContents.HeaderBytes) + _pending.SizeBytes;

    /// <summary>Copies a write for the next <see cref="Write"/>. Returns false if too many wait.</summary>
    public bool TryAdd(
        string path, in PreviousBatch previous, List<ReadOnlyMemory<byte>> batches, int sizeBytes)
    {
        var entryBytes = SyncJournalEntry.SizeOf(path, sizeBytes);
        if (_pending.SizeBytes + entryBytes > PendingBytesMax)
        {
            return false;
        }
        var lease = shard.Buffers.Rent(entryBytes);
        lease.MarkUsed(entryBytes);
        SyncJournalEntry.Format(lease.Span[..entryBytes], path, previous, batches);
        _pending.Add(lease, entryBytes);
        return true;
    }

    /// <summary>
    /// Takes the space for the pending entries. Returns false if the file or the disk is full.
    /// </summary>
    public bool TryMakeRoom() =>
        NextEndBytes <= shard.Knobs.SyncJournalBytes
        && room.TryTakeSpare(long.Max(0, NextEndBytes - (_file?.Length ?? 0)));

    public void DropPending() => _pending.Release();

    /// <summary>
    /// Writes the pending entries and syncs them. That sync fails if one of the <paramref name="segments"/>
    /// has been deleted.
    /// </summary>
    public async EngineTask<IoStatus> Write(IReadOnlyList<IFile> segments)
    {
        var endBytes = NextEndBytes;
        (_writing, _pending) = (_pending, _writing);
        var status = _file is null ? await Create() : IoStatus.Ok;
        if (status == IoStatus.Ok)
        {
            var bytes = _endBytes == 0 ? [BeginGeneration(), .. _writing.Bytes] : _writing.Bytes;
            _writing.Seal(_generation);
            status = (await disk.Write(_file!, _endBytes, bytes)).Status;
            _endBytes = endBytes;
        }
        _writing.Release();
        status = status == IoStatus.Ok ? (await disk.SyncTogether([_file!], segments)).Status : status;
        _unnotedBytes = status == IoStatus.Ok ? _endBytes : 0;
        return status;
    }

    /// <summary>
    /// Writes the end of the last sync into the header. Call it after the acknowledgements, which need not
    /// wait for it. Returns false on a disk error.
    /// </summary>
    public async EngineTask<bool> NoteSynced()
    {
        if (_unnotedBytes == 0)
        {
            return true;
        }
        if (_headerProof is null)
        {
            _headerProof = disk.Keep(FileName);
            _headerProof.Set(0, synced: 0);
        }
        var note = JournalContents.Note(_generation, _unnotedBytes);
        _unnotedBytes = 0;
        var written = await disk.Write(_file!, JournalContents.NotePosition, [note]);
        return written.Status is IoStatus.Ok or IoStatus.NoSpace;
    }

    /// <summary>
    /// Durably ends all entries, whose segments must be synced. With <paramref name="erases"/>, it also frees
    /// their bytes.
    /// </summary>
    public async EngineTask<IoStatus> Clear(bool erases)
    {
        _endBytes = 0;
        if (_file is null)
        {
            return IoStatus.Ok;
        }
        if (!erases && await disk.Write(_file, 0, [BeginGeneration()]) is { Status: not IoStatus.NoSpace } it)
        {
            return (it.IsOk ? await disk.Sync(_file) : it).Status;
        }
        var proof = _headerProof;
        _headerProof = null;
        return await Empty(disk, _file, proof);
    }

    /// <summary>Durably forgets the proof of the header, and then truncates the file if it exists.</summary>
    public static async EngineTask<IoStatus> Empty(IDisk disk, IFile? journal, IKeptNumber? headerProof)
    {
        headerProof?.Forget();
        var status = headerProof is null ? IoStatus.Ok : (await disk.SyncTogether([], [])).Status;
        if (status != IoStatus.Ok || journal is null)
        {
            return status;
        }
        var done = await disk.Truncate(journal, 0);
        return (done.IsOk ? await disk.Sync(journal) : done).Status;
    }

    /// <summary>Returns the header of a new generation.</summary>
    private byte[] BeginGeneration()
    {
        _generation = shard.Random(FileName).Next();
        return JournalContents.Header(_generation);
    }

    private async EngineTask<IoStatus> Create()
    {
        var opened = await disk.Open(FileName, OpenMode.CreateEmpty);
        if (opened.File is not { } file)
        {
            return opened.Status;
        }
        var named = await disk.SyncDirectory("");
        if (named.IsOk)
        {
            _file = file;
        }
        else
        {
            disk.Close(file);
        }
        return named.Status;
    }

    private sealed class Entries
    {
        private readonly List<Lease> _leases = [];

        public List<ReadOnlyMemory<byte>> Bytes { get; } = [];

        public int SizeBytes { get; private set; }

        public void Add(Lease lease, int sizeBytes)
        {
            _leases.Add(lease);
            Bytes.Add(lease.Memory[..sizeBytes]);
            SizeBytes += sizeBytes;
        }

        public void Seal(ulong generation)
        {
            for (var i = 0; i < _leases.Count; i++)
            {
                SyncJournalEntry.Seal(_leases[i].Span[..Bytes[i].Length], generation);
            }
        }

        public void Release()
        {
            _leases.ForEach(static lease => lease.Release());
            _leases.Clear();
            Bytes.Clear();
            SizeBytes = 0;
        }
    }
}
