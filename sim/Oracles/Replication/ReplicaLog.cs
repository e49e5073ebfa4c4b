using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Sim.Oracles;

/// <summary>The batches of one replica according to its node's trace events. Compaction is ignored.</summary>
public sealed class ReplicaLog
{
    private readonly List<BatchAppended> _batches = [];    // by base offset

    public Offset End { get; private set; }

    /// <summary>Returns the batches that start at or above the offset, in order.</summary>
    public IEnumerable<BatchAppended> From(Offset start) =>
        _batches.Where(batch => batch.BaseOffset >= start);

    /// <summary>Returns the batches that end above the start and at or below the end, in order.</summary>
    public IEnumerable<BatchAppended> Between(Offset start, Offset end)
    {
        var index = _batches.Count;
        while (index > 0 && _batches[index - 1].EndOffset > start)
        {
            index--;
        }
        for (; index < _batches.Count && _batches[index].EndOffset <= end; index++)
        {
            yield return _batches[index];
        }
    }

    /// <summary>Returns the batch that contains the offset, or null.</summary>
    public BatchAppended? Find(Offset offset)
    {
        var (low, high) = (0, _batches.Count - 1);
        while (low < high)
        {
            var middle = (low + high + 1) / 2;
            (low, high) = _batches[middle].BaseOffset <= offset ? (middle, high) : (low, middle - 1);
        }
        return _batches.Count > 0
            && _batches[low] is var found
            && found.BaseOffset <= offset
            && found.EndOffset > offset ? found : null;
    }

    public void Append(in BatchAppended batch)
    {
        var index = _batches.Count;
        while (index > 0 && _batches[index - 1].BaseOffset >= batch.BaseOffset)
        {
            index--;
        }
        if (index < _batches.Count && _batches[index].BaseOffset == batch.BaseOffset)
        {
            _batches.RemoveAt(index);
        }
        _batches.Insert(index, batch);
        End = batch.EndOffset;
    }

    /// <summary>Sets the log end offset after the log was opened or truncated.</summary>
    public void EndAt(Offset end)
    {
        End = end;
        while (_batches.Count > 0 && _batches[^1].EndOffset > end)
        {
            _batches.RemoveAt(_batches.Count - 1);
        }
    }
}
