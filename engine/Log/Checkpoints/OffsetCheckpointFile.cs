using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// An offset checkpoint file of a log directory, cached in memory. Entries have no topic id, so a deleted
/// topic's entries must be removed before its name is reused. A failed write takes the log directory offline.
/// </summary>
internal sealed class OffsetCheckpointFile
{
    private readonly IDisk _disk;
    private readonly string _name;
    private readonly SortedDictionary<TopicPartition, Offset> _offsets = [];
    private readonly Action<string> _fail;

    /// <summary>
    /// The partitions that are lower in memory than in the file, and the write that saves each.
    /// </summary>
    private readonly SortedDictionary<TopicPartition, long> _lowered = [];

    private readonly CheckpointWriter _writer;
    private long _writeCount;
    private bool _isChanged;    // an offset changed since the last write was requested
    private bool _isUnread;     // the file may have entries that are not in memory

    /// <param name="shard">The shard that owns the file.</param>
    /// <param name="disk">The disk of the log directory.</param>
    /// <param name="name">The file name.</param>
    /// <param name="fail">Called with an error message when a write fails.</param>
    public OffsetCheckpointFile(IShard shard, IDisk disk, string name, Action<string> fail)
    {
        _disk = disk;
        _name = name;
        _fail = fail;
        _writer = new CheckpointWriter(shard, disk, name, () => OffsetCheckpoint.Format(_offsets));
    }

    /// <summary>
    /// Loads the offsets. Returns NotFound if the file is missing, and Failed if it is unreadable or
    /// malformed; no offsets are loaded in either case. Also syncs the directory, because a killed process
    /// may have left a file that a power failure could still revert.
    /// </summary>
    public async EngineTask<IoStatus> Read()
    {
        var (status, text) = await AtomicText.Read(_disk, _name);
        if (status == IoStatus.Ok)
        {
            status = (await _disk.SyncDirectory("")).Status;
        }
        if (status != IoStatus.Ok)
        {
            _isUnread = status != IoStatus.NotFound;
            return status;
        }
        if (text!.Length == 0)
        {
            return IoStatus.NotFound;    // Kafka creates these files empty
        }
        if (OffsetCheckpoint.TryParse(text) is not { } offsets)
        {
            return IoStatus.Failed;
        }
        foreach (var (partition, offset) in offsets)
        {
            _offsets[partition] = offset;
        }
        return IoStatus.Ok;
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
            _fail($"{_disk.Name}/{_name} cannot be written");
        }
        return isWritten;
    }
}
