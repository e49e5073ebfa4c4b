namespace Testbed.Client;

/// <summary>
/// The equivalent of Kafka's ConsumerGroupMetadata: the group and member whose offsets a transaction commits.
/// The coordinator rejects the offsets of a member that has been replaced (KIP-447). With only a group id,
/// the coordinator makes no such check.
/// </summary>
public sealed record ConsumerGroupIdentity(string GroupId)
{
    public string MemberId { get; init; } = "";

    /// <summary>The generation or member epoch; -1 for a consumer that is not a member.</summary>
    public int Generation { get; init; } = -1;

    /// <summary>group.instance.id; null for a dynamic member.</summary>
    public string? InstanceId { get; init; }

    /// <summary>
    /// True for a subscribed consumer that is not in its group. The producer must reject its offsets, because
    /// the coordinator would take them for those of a consumer without membership and accept them.
    /// </summary>
    internal bool IsOutsideGroup { get; init; }
}
