using System;

namespace Testbed.Models.Histories;

/// <summary>
/// A record and its offset, taken from a poll or, with less certainty, from a produce response. Sorts by
/// offset, then by the order in which records entered the history.
/// </summary>
internal readonly record struct HistoryPlace(long Offset, HistoryRecord Record, bool IsPolled)
    : IComparable<HistoryPlace>
{
    public int CompareTo(HistoryPlace other) =>
        Offset != other.Offset
            ? Offset.CompareTo(other.Offset)
            : Record.Number.CompareTo(other.Record.Number);
}
