using System.Collections.Generic;

namespace Testbed.Models.Histories;

/// <summary>
/// A partition's log, reconstructed from the offsets that clients saw. Gaps belong to transaction markers,
/// aborted transactions, or records whose offset no client learned.
/// </summary>
internal sealed class VersionOrder
{
    private readonly HistoryPartition _partition;
    private readonly List<HistoryPosition> _positions = [];

    public VersionOrder(HistoryPartition partition)
    {
        _partition = partition;
        var told = partition.Positions.FindAll(
            static one => one.IsPolled ? !one.Record.IsFailed : one.Record.Sender!.IsCommitted);
        told.Sort();
        _positions.Capacity = told.Count;
        foreach (var position in told)
        {
            if (_positions.Count == 0 || _positions[^1].CompareTo(position) != 0)
            {
                _positions.Add(position);
            }
        }
    }

    /// <summary>The distinct pairs of offset and record, sorted by offset.</summary>
    public IReadOnlyList<HistoryPosition> Positions => _positions;

    /// <summary>
    /// Returns the first record strictly between the offsets that must still exist, or null.
    /// </summary>
    public HistoryPosition? FirstBetween(long after, long before)
    {
        if (before - after <= 1)
        {
            return null;    // most polls continue at the next offset
        }
        var index = FirstFrom(long.Max(after + 1, _partition.OwedFrom));
        return index < _positions.Count && _positions[index].Offset < before ? _positions[index] : null;
    }

    private int FirstFrom(long offset)
    {
        var (first, end) = (0, _positions.Count);
        while (first < end)
        {
            var middle = first + (end - first) / 2;
            (first, end) = _positions[middle].Offset < offset ? (middle + 1, end) : (first, middle);
        }
        return first;
    }
}
