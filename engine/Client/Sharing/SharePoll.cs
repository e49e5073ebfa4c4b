using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>The result of a share consumer's poll: records of one partition, an error, or nothing.</summary>
/// <param name="Partition">The partition; null after a timeout and for errors of the group.</param>
/// <param name="Error">The error. The caller may poll again after any error.</param>
/// <param name="Records">The acquired records in offset order; empty after an error.</param>
public readonly record struct SharePoll(
    TopicPartition? Partition, ErrorCode Error, IReadOnlyList<ShareRecord> Records)
{
    public static SharePoll Nothing => new(null, ErrorCode.None, []);

    /// <summary>The broker's explanation of the error, if it gave one.</summary>
    public string? Message { get; init; }

    public bool IsNothing => Partition is null && Error == ErrorCode.None;
}

/// <summary>A record that a broker has locked for one member of a share group.</summary>
public readonly record struct ShareRecord(ConsumedRecord Record)
{
    /// <summary>1 for the first delivery. A change of leader can repeat a count.</summary>
    public int DeliveryCount => Record.DeliveryCount;

    internal ShareDelivery? Delivery { get; init; }

    /// <summary>The record's position in its delivery.</summary>
    internal int Index { get; init; }
}
