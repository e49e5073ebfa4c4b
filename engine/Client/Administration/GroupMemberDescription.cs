using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>A member of a group.</summary>
/// <param name="Id">The member id.</param>
/// <param name="InstanceId">The group.instance.id of a static member (KIP-345), otherwise null.</param>
/// <param name="ClientId">The member's client.id.</param>
/// <param name="Host">The client's host, with a leading slash as Java formats it.</param>
/// <param name="Assignment">
/// The assigned partitions, sorted. Empty if the group's protocol type is not `consumer`.
/// </param>
public sealed record GroupMemberDescription(
    string Id, string? InstanceId, string ClientId, string Host, IReadOnlyList<TopicPartition> Assignment)
{
    /// <summary>The member epoch; null in classic groups.</summary>
    public int? Epoch { get; init; }

    /// <summary>The member's target assignment; null in classic groups.</summary>
    public IReadOnlyList<TopicPartition>? Target { get; init; }
}
