using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>A group as its coordinator describes it.</summary>
/// <param name="Id">The group id.</param>
/// <param name="Type">`classic`, `consumer` for the protocol of KIP-848, `share` or `streams`.</param>
/// <param name="State">Kafka's name of the group state, such as Stable or Empty.</param>
/// <param name="Assignor">The name of the assignor; empty until the group has selected one.</param>
/// <param name="Members">The members, in response order.</param>
public sealed record GroupDescription(
    string Id, string Type, string State, string Assignor, IReadOnlyList<GroupMemberDescription> Members)
{
    public const string Classic = "classic";
    public const string Consumer = "consumer";
    public const string Share = "share";

    /// <summary>The node id of the group coordinator.</summary>
    public NodeId Coordinator { get; init; } = NodeId.None;

    /// <summary>The address of the group coordinator.</summary>
    public NetworkAddress Address { get; init; }

    /// <summary>The group epoch; null for classic groups.</summary>
    public int? Epoch { get; init; }

    /// <summary>The epoch of the target assignment; null for classic groups.</summary>
    public int? AssignmentEpoch { get; init; }

    /// <summary>The topology and the tasks of a streams group; null for other groups.</summary>
    internal StreamsGroupDescribeResponseDescribedGroup? Streams { get; init; }
}

/// <summary>A member of a group.</summary>
/// <param name="Id">The member id.</param>
/// <param name="InstanceId">The group.instance.id of a static member (KIP-345), otherwise null.</param>
/// <param name="ClientId">The member's client.id.</param>
/// <param name="Host">The client's host, with a leading slash as Java formats it.</param>
/// <param name="Assignment">
/// The assigned partitions, sorted. Empty if a classic group's protocol type is not `consumer`.
/// </param>
public sealed record GroupMemberDescription(
    string Id, string? InstanceId, string ClientId, string Host, IReadOnlyList<TopicPartition> Assignment)
{
    /// <summary>The member epoch; null in classic groups.</summary>
    public int? Epoch { get; init; }

    /// <summary>The member's target assignment; null in classic groups.</summary>
    public IReadOnlyList<TopicPartition>? Target { get; init; }
}
