using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Quorum;

namespace Testbed.Tests.Engine.Node.Quorum;

/// <summary>
/// A replica's persistent state. A crash keeps the flushed entries and a random prefix of the rest.
/// </summary>
internal sealed class RaftDisk(VoterSet bootstrap)
{
    private readonly List<StoredEntry> _entries = [];
    private int _flushedCount;

    public ElectionState State { get; set; } = ElectionState.Initial;

    /// <summary>The newest; null before the first.</summary>
    public StoredSnapshot? Snapshot { get; private set; }

    /// <summary>Where the log begins, and the hash of what came before.</summary>
    public SnapshotId Beginning { get; private set; }

    public ulong BeginningHash { get; private set; } = StableHash.Seed;

    public IReadOnlyList<StoredEntry> Entries => _entries;

    public Offset End => _entries.Count == 0 ? Beginning.End : _entries[^1].End;

    public Offset FlushedEnd => _flushedCount == 0 ? Beginning.End : _entries[_flushedCount - 1].End;

    /// <summary>Stands for the whole log.</summary>
    public ulong LastHash => _entries.Count == 0 ? BeginningHash : _entries[^1].PrefixHash;

    /// <summary>The hash of the log up to an offset where a batch ends here; null where none does.</summary>
    public ulong? HashAt(Offset end) =>
        end == Beginning.End ? BeginningHash : _entries.Find(entry => entry.End == end)?.PrefixHash;

    public StoredEntry Append(LogBatch batch)
    {
        Invariant.Assert(batch.Start == End);
        _entries.Add(StoredEntry.After(LastHash, batch));
        return _entries[^1];
    }

    public void Flush() => _flushedCount = _entries.Count;

    public void Truncate(Offset end)
    {
        _entries.RemoveAll(entry => entry.End > end);
        Invariant.Assert(End == end);
        _flushedCount = _entries.Count;
    }

    /// <summary>A snapshot that was fetched takes the log's place.</summary>
    public void Install(StoredSnapshot snapshot)
    {
        Snapshot = snapshot;
        Beginning = snapshot.Id;
        BeginningHash = snapshot.PrefixHash;
        _entries.Clear();
        _flushedCount = 0;
    }

    /// <summary>
    /// A snapshot of what is committed; the log before it goes, but for the last few batches.
    /// </summary>
    public void TakeSnapshot(StoredSnapshot snapshot, int keptCount)
    {
        Snapshot = snapshot;
        var removed = _entries.Count(entry => entry.End <= snapshot.Id.End) - keptCount;
        if (removed > 0)
        {
            var last = _entries[removed - 1];
            Beginning = new SnapshotId(last.End, last.Batch.Epoch);
            BeginningHash = last.PrefixHash;
            _entries.RemoveRange(0, removed);
            _flushedCount -= removed;
        }
    }

    /// <summary>Replaces the disk with an empty, unformatted one.</summary>
    public void Replace()
    {
        _entries.Clear();
        _flushedCount = 0;
        Snapshot = null;
        Beginning = default;
        BeginningHash = StableHash.Seed;
        State = ElectionState.Initial with { IsNewcomer = true };
    }

    public void Crash(Prng random)
    {
        var kept = _flushedCount + random.Below(_entries.Count - _flushedCount + 1);
        _entries.RemoveRange(kept, _entries.Count - kept);
        _flushedCount = kept;
    }

    public LogOutline Outline()
    {
        var epochs = new LeaderEpochs();
        foreach (var entry in _entries)
        {
            epochs.Assign(entry.Batch.Epoch, entry.Batch.Start);
        }
        return new LogOutline(epochs.Starts, Beginning, End, Snapshot?.Id ?? default);
    }

    /// <summary>The voters from the newest snapshot on, or those that the replica was set up with.</summary>
    public VoterHistory Voters() => Voters(End);

    public VoterSet VotersAt(Offset end) => Voters(end).Latest;

    private VoterHistory Voters(Offset end)
    {
        var voters = new VoterHistory(Snapshot?.Voters ?? bootstrap);
        foreach (var entry in _entries)
        {
            if (entry.Batch.Voters is { } next
                && entry.Batch.Start >= (Snapshot?.Id.End ?? Offset.Zero)
                && entry.End <= end)
            {
                voters.Add(entry.Batch.Start, next);
            }
        }
        return voters;
    }
}
