using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>A topic as the cluster describes it. Its partitions are sorted by index.</summary>
public sealed record TopicDescription(string Name, Uuid Id, ErrorCode Error, bool IsInternal)
{
    public IReadOnlyList<PartitionDescription> Partitions { get; init; } = [];
}

/// <summary>
/// A partition as the cluster describes it. Replicas are listed by node id. The eligible leader replicas
/// (KIP-966) are null if the broker did not report them.
/// </summary>
public sealed record PartitionDescription(
    int Index, ErrorCode Error, NodeId Leader, IReadOnlyList<int> Replicas, IReadOnlyList<int> Isr)
{
    public IReadOnlyList<int>? EligibleLeaders { get; init; }

    public IReadOnlyList<int>? LastKnownEligibleLeaders { get; init; }

    public IReadOnlyList<int> Offline { get; init; } = [];

    /// <summary>The replicas that an ongoing reassignment adds.</summary>
    public IReadOnlyList<int> Adding { get; init; } = [];

    /// <summary>The replicas that an ongoing reassignment removes when it completes.</summary>
    public IReadOnlyList<int> Removing { get; init; } = [];
}
