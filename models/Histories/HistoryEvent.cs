namespace Testbed.Models.Histories;

/// <summary>
/// The send or poll of one record. <see cref="Previous"/> is the index of the client's previous event of the
/// same kind in the same partition, or <see cref="None"/> if no order is required. A seek is stored as a poll
/// of the offset just below its target, without an operation or a record.
/// </summary>
internal readonly record struct HistoryEvent(
    HistoryOperation? Operation,
    HistoryPartition Partition,
    HistoryRecord? Record,
    long Offset,
    int Previous,
    bool IsPoll)
{
    public const int None = -1;
}
