using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>The subscription of one member, which is the input to partition assignment.</summary>
public sealed record MemberSubscription(string MemberId, string? InstanceId, IReadOnlyList<string> Topics)
{
    /// <summary>
    /// The partitions that the member keeps during a rebalance; empty unless it is cooperative.
    /// </summary>
    public IReadOnlyList<TopicPartition> Owned { get; init; } = [];

    /// <summary>The generation in which the owned partitions were assigned; -1 if there are none.</summary>
    public int Generation { get; init; } = -1;

    /// <summary>client.rack; null for none.</summary>
    public string? Rack { get; init; }
}
