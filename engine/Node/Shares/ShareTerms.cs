namespace Testbed.Node.Shares;

/// <summary>The settings of a share group that its share partitions apply.</summary>
/// <param name="LockMs">share.record.lock.duration.ms.</param>
/// <param name="DeliveryLimit">share.delivery.count.limit.</param>
/// <param name="LocksMax">share.partition.max.record.locks.</param>
internal sealed record ShareTerms(int LockMs, int DeliveryLimit, int LocksMax)
{
    /// <summary>share.renew.acknowledge.enable.</summary>
    public bool MayRenew { get; init; } = true;

    /// <summary>share.isolation.level.</summary>
    public bool IsReadCommitted { get; init; }

    /// <summary>Whether the group has a dead-letter topic, and share.version allows it.</summary>
    public bool HasDeadLetterTopic { get; init; }
}

/// <summary>A record that a share group has given up, and that waits for the dead-letter topic.</summary>
internal readonly record struct DeadLetter(long Offset, int DeliveryCount, bool IsRejected);

/// <summary>The records that a member asks for.</summary>
/// <param name="Member">The member id.</param>
/// <param name="RecordsMax">MaxRecords of the request, less the records of other partitions.</param>
/// <param name="BatchSize">Adjacent batches are reported as one range until it has this size.</param>
/// <param name="IsStrict">False if the last batch may exceed the maximum (KIP-1206).</param>
internal readonly record struct ShareDemand(string Member, long RecordsMax, int BatchSize, bool IsStrict);

/// <summary>The offsets [First, End) of a record batch in the log.</summary>
/// <param name="First">The base offset.</param>
/// <param name="End">The offset after the last record.</param>
/// <param name="IsHidden">True for markers, and for aborted records under read_committed.</param>
internal readonly record struct OfferedBatch(long First, long End, bool IsHidden = false);
