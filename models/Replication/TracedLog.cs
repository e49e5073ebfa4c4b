using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Models.Replication;

/// <summary>
/// The batches of a log in offset order, as reported by trace events. Compaction may leave gaps.
/// </summary>
internal sealed class TracedLog
{
    private readonly List<TracedBatch> _batches = [];
    private int _deleted;    // the number of deleted batches still at the front of the list

    public Offset End { get; private set; }

    public void Append(TracedBatch batch)
    {
        _batches.Add(batch);
        End = batch.End;
    }

    /// <summary>Sets the log end offset, and removes all batches at or above it.</summary>
    public void EndAt(Offset end)
    {
        var count = IndexOf(end);
        _batches.RemoveRange(count, _batches.Count - count);
        _deleted = int.Min(_deleted, count);
        End = end;
    }

    /// <summary>
    /// Shrinks the list only when more than half of it is deleted, so that deletion stays cheap.
    /// </summary>
    public void DeleteBelow(Offset start)
    {
        _deleted = int.Max(_deleted, IndexOf(start));
        if (_deleted > _batches.Count / 2)
        {
            _batches.RemoveRange(0, _deleted);
            _deleted = 0;
        }
    }

    /// <summary>Returns the batch with this base offset, or null.</summary>
    public TracedBatch? Find(Offset start)
    {
        var index = IndexOf(start);
        return index >= _deleted && index < _batches.Count && _batches[index].Start == start
            ? _batches[index]
            : null;
    }

    /// <summary>Returns the batches whose base offset is in [start, end).</summary>
    public IEnumerable<TracedBatch> Between(Offset start, Offset end)
    {
        for (var i = int.Max(_deleted, IndexOf(start)); i < _batches.Count && _batches[i].Start < end; i++)
        {
            yield return _batches[i];
        }
    }

    /// <summary>
    /// Returns the index of the first batch that starts at or above the offset. Checks the log end first,
    /// because most lookups are there.
    /// </summary>
    private int IndexOf(Offset start)
    {
        var (low, high) = (0, _batches.Count);
        if (high > 0 && _batches[^1].Start < start)
        {
            return high;
        }
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = _batches[middle].Start < start ? (middle + 1, high) : (low, middle);
        }
        return low;
    }
}

/// <summary>The fields of a batch that must be equal on all replicas. The end offset is exclusive.</summary>
internal readonly record struct TracedBatch(Offset Start, Offset End, LeaderEpoch Epoch, uint Crc);
