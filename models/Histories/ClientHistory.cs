using System.Collections.Generic;

namespace Testbed.Models.Histories;

/// <summary>
/// Records all sends and polls of all clients and their results, in the order in which they happen.
/// <see cref="HistoryJudge"/> checks the history after the run. All clients share one clock and one event
/// order, which keeps the checks simple.
/// </summary>
public sealed class ClientHistory
{
    // Never enumerated, so hash order cannot affect results.
    private readonly Dictionary<RecordIdentity, HistoryRecord> _byIdentity = [];

    internal List<HistoryPartition> Partitions { get; } = [];

    internal List<HistoryOperation> Transactions { get; } = [];

    /// <summary>All records that were sent or polled, indexed by record number.</summary>
    internal List<HistoryRecord> Records { get; } = [];

    internal List<HistoryEvent> Events { get; } = [];

    public HistoryPartition AddPartition(string name)
    {
        var partition = new HistoryPartition(name, Partitions.Count);
        Partitions.Add(partition);
        return partition;
    }

    /// <summary>
    /// Adds one run of a client process; a restarted client must be added again. The checks expect the broker
    /// to store the client's records in send order within each partition, as for an idempotent producer.
    /// </summary>
    public HistoryClient AddClient(string name) => new(this, name);

    internal HistoryRecord Find(RecordIdentity identity)
    {
        if (!_byIdentity.TryGetValue(identity, out var record))
        {
            record = new HistoryRecord(identity, Records.Count);
            Records.Add(record);
            _byIdentity.Add(identity, record);
        }
        return record;
    }
}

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
