using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>A strategy for assigning partitions to group members. It must be a pure function.</summary>
public interface IAssignor
{
    /// <summary>
    /// The protocol name in JoinGroup. The same name must mean the same rules in all clients.
    /// </summary>
    string Name { get; }

    /// <summary>
    /// True if members keep their partitions during a rebalance. A partition that moves stays unassigned
    /// until its previous owner has revoked it (KIP-429).
    /// </summary>
    bool IsCooperative { get; }

    /// <summary>
    /// Called by the group leader during a rebalance. Returns the partitions by member id, with an entry for
    /// every member.
    /// </summary>
    /// <param name="members">The subscriptions of all members, in any order.</param>
    /// <param name="partitionCounts">
    /// The partition count of each existing topic. Other topics are not assigned.
    /// </param>
    SortedDictionary<string, List<TopicPartition>> Assign(
        IReadOnlyList<MemberSubscription> members, SortedDictionary<string, int> partitionCounts);
}

/// <summary>The subscription of one member, which is the input to partition assignment.</summary>
public sealed record MemberSubscription(string MemberId, string? InstanceId, IReadOnlyList<string> Topics)
{
    /// <summary>
    /// The partitions that the member keeps during a rebalance; empty unless its assignors are cooperative.
    /// </summary>
    public IReadOnlyList<TopicPartition> Owned { get; init; } = [];

    /// <summary>The generation in which the owned partitions were assigned; -1 if there are none.</summary>
    public int Generation { get; init; } = -1;

    /// <summary>client.rack; null for none.</summary>
    public string? Rack { get; init; }
}
