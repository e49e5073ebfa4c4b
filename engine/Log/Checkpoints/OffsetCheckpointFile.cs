using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// An offset checkpoint file of a log directory, cached in memory. Entries have no topic id, so a deleted
/// topic's entries must be removed before its name is reused. A failed write takes the log directory offline.
/// </summary>
/// <remarks>
/// <para>
/// One flipped bit can turn the log start offset 100 into 900. When that replica leads, all others delete 800
/// records. So no file with a wrong <see cref="OffsetCheckpoint">checksum</see> is believed.
/// </para>
/// <para>
/// Most of these files only save work, and a node does without a damaged one. The others have a copy, which
/// is written first and has the same number. If the file is damaged, missing or older than its copy, the copy
/// replaces it. A file that Kafka has written has no checksum, and is believed until the next write adds one.
/// </para>
/// </remarks>
internal sealed class OffsetCheckpointFile
{
    public const string CopySuffix = ".copy";

    private readonly IShard _shard;
    private readonly LogDirectory _directory;
    private readonly string _name;
    private readonly string? _copyName;
    private readonly SortedDictionary<TopicPartition, Offset> _offsets = [];

    /// <summary>
    /// The partitions that are lower in memory than in the file, and the write that saves each.
    /// </summary>
    private readonly SortedDictionary<TopicPartition, long> _lowered = [];

    private readonly CheckpointWriter _writer;
    private long _writeCount;     // the writes that this process has requested
    private long _writeNumber;    // of the latest write, also of an earlier process
    private bool _isChanged;    // an offset changed since the last write was requested
    private bool _isUnread;     // the file may have entries that are not in memory

    /// <param name="shard">The shard that owns the file.</param>
    /// <param name="directory">The log directory.</param>
    /// <param name="name">The file name.</param>
    /// <param name="hasCopy">Whether a node needs these offsets, so that the file has a copy.</param>
    public OffsetCheckpointFile(IShard shard, LogDirectory directory, string name, bool hasCopy = false)
    {
        _shard = shard;
        _directory = directory;
        _name = name;
        _copyName = hasCopy ? name + CopySuffix : null;
        _writer = new CheckpointWriter(
            shard,
            directory.Disk,
            _copyName is null ? [name] : [_copyName, name],
            () => OffsetCheckpoint.Format(_offsets, ++_writeNumber));
    }

    public string Name => _name;

    private IDisk Disk => _directory.Disk;

    /// <summary>
    /// Loads the offsets. Returns NotFound if the file is missing, and Failed if it is unreadable or
    /// damaged; no offsets are loaded in either case, unless the copy has them.
    /// </summary>
    public async EngineTask<IoStatus> Read()
    {
        var (status, stored) = await Read(_name);
        var (copyStatus, copy) = _copyName is null ? (IoStatus.NotFound, null) : await Read(_copyName);
        if (status == IoStatus.NotFound && copyStatus is not (IoStatus.Ok or IoStatus.NotFound))
        {
            status = copyStatus;
        }
        if (stored is { WriteNumber: null })
        {
            // Kafka has written the file, so the copy is outdated.
            (copy, status) = (null, await DeleteCopy());
        }
        if (copy is not null && !(copy.WriteNumber <= stored?.WriteNumber))
        {
            return await Restore(copy, status, stored?.WriteNumber ?? 0);
        }
        if (status == IoStatus.Ok)
        {
            Load(stored!);
            _isChanged = _writeNumber == 0 || (_copyName is not null && copy?.WriteNumber != _writeNumber);
        }
        _isUnread = status is not (IoStatus.Ok or IoStatus.NotFound);
        _isChanged |= _isUnread;
        return status;
    }

    /// <summary>Returns the partition's offset, or zero if it has no entry.</summary>
    public Offset Of(TopicPartition partition) => _offsets.GetValueOrDefault(partition);

    /// <summary>Returns the partition's offset, or null if it has no entry.</summary>
    public Offset? Find(TopicPartition partition) =>
        _offsets.TryGetValue(partition, out var offset) ? offset : null;

    /// <summary>Whether the next start might read a higher offset for the partition.</summary>
    internal bool MayBeAbove(TopicPartition partition, Offset offset) =>
        _isUnread || Of(partition) > offset || _lowered.ContainsKey(partition);

    /// <summary>Like <see cref="Save"/>, but never raises the offset.</summary>
    internal EngineTask<bool> SaveAtMost(TopicPartition partition, Offset offset) =>
        Save(partition, Offset.Min(Of(partition), offset));

    /// <summary>Sets the offset in memory. The next write saves it.</summary>
    public void Set(TopicPartition partition, Offset offset)
    {
        if (offset < Of(partition))
        {
            _lowered[partition] = _writeCount + 1;
        }
        if (!_offsets.TryGetValue(partition, out var known) || known != offset)
        {
            _offsets[partition] = offset;
            _isChanged = true;
        }
    }

    /// <summary>Sets the offset and writes the file durably. Returns false if the write failed.</summary>
    public EngineTask<bool> Save(TopicPartition partition, Offset offset)
    {
        Set(partition, offset);
        return WriteNow();
    }

    /// <summary>Writes the file durably if an offset changed. Returns false if the write failed.</summary>
    public async EngineTask<bool> Write()
    {
        if (!_isChanged)
        {
            return true;
        }
        return await WriteNow();
    }

    /// <summary>Durably removes the entries of all partitions that match the predicate.</summary>
    public async EngineTask Forget(Predicate<TopicPartition> isGone)
    {
        var gone = _offsets.Keys.Where(partition => isGone(partition)).ToList();
        foreach (var partition in gone)
        {
            Remove(partition);
        }
        if (gone.Count > 0)
        {
            await WriteNow();
        }
    }

    /// <summary>Durably removes the entry of one partition.</summary>
    public async EngineTask Forget(TopicPartition partition)
    {
        if (Remove(partition) || _isUnread)
        {
            await WriteNow();
        }
    }

    /// <summary>
    /// Also syncs the directory, because a killed process may have left a file that a power failure could
    /// still revert.
    /// </summary>
    private async EngineTask<(IoStatus Status, CheckpointContent? Stored)> Read(string name)
    {
        var (status, text) = await AtomicText.Read(Disk, name);
        if (status == IoStatus.Ok)
        {
            status = (await Disk.SyncDirectory("")).Status;
        }
        if (status != IoStatus.Ok || (text is "" && name == _name))
        {
            return (status == IoStatus.Ok ? IoStatus.NotFound : status, null);    // Kafka creates them empty
        }
        return OffsetCheckpoint.TryRead(text!) is { } stored ? (status, stored) : (IoStatus.Failed, null);
    }

    private async EngineTask<IoStatus> DeleteCopy() =>
        _copyName is not null && (await Disk.Delete(_copyName)).Status is not IoStatus.NotFound and var status
            ? status
            : IoStatus.Ok;

    /// <summary>A crash between the two writes leaves the copy one write ahead. That is no damage.</summary>
    private async EngineTask<IoStatus> Restore(CheckpointContent copy, IoStatus status, long ownNumber)
    {
        Load(copy);
        if (status is not (IoStatus.Ok or IoStatus.NotFound) || _writeNumber > ownNumber + 1)
        {
            _shard.Trace.Mark("checkpoint-restored");
            _directory.Repairs.Add(
                RepairKinds.File, $"{_name} was damaged, missing or outdated, and is written from its copy");
        }
        var text = OffsetCheckpoint.Format(_offsets, _writeNumber);
        return await AtomicText.Write(Disk, _name, text) == IoStatus.Ok ? IoStatus.Ok : IoStatus.Failed;
    }

    private void Load(CheckpointContent stored)
    {
        _writeNumber = stored.WriteNumber ?? 0;
        foreach (var (partition, offset) in stored.Offsets)
        {
            _offsets[partition] = offset;
        }
    }

    /// <summary>Until the next write has ended, the file still has the entry.</summary>
    private bool Remove(TopicPartition partition)
    {
        var wasThere = _offsets.Remove(partition);
        if (wasThere)
        {
            _lowered[partition] = _writeCount + 1;
        }
        return wasThere;
    }

    private async EngineTask<bool> WriteNow()
    {
        _isChanged = false;
        var number = ++_writeCount;
        var isWritten = await _writer.Write();
        foreach (var (partition, _) in _lowered.Where(it => isWritten && it.Value <= number).ToList())
        {
            _lowered.Remove(partition);
        }
        _isUnread &= !isWritten;
        if (!isWritten)
        {
            _directory.Fail($"{Disk.Name}/{_name} cannot be written");
        }
        return isWritten;
    }
}
