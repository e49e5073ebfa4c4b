using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Controller;
using Testbed.Node.Groups;
using Testbed.Node.Serving;
using Testbed.Node.Shares;

namespace Testbed.Node;

/// <summary>
/// The state of a node at one moment, for metrics and health checks. It shares no mutable object with the
/// node, so any thread may read it.
/// </summary>
public sealed record NodeStatus
{
    public required NodeId Id { get; init; }

    /// <summary>A copy of the node's view of the cluster.</summary>
    public required MetadataImage Image { get; init; }

    /// <summary>The active controller; None while the node knows of none.</summary>
    public NodeId Controller { get; init; } = NodeId.None;

    public LeaderEpoch QuorumEpoch { get; init; }

    /// <summary>True if the quorum's voter with this node's id has another metadata directory.</summary>
    public bool HasLostItsVote { get; init; }

    /// <summary>The committed metadata records that the node has not applied yet.</summary>
    public long MetadataLag { get; init; }

    /// <summary>True while the broker answers requests, which it also does without a controller.</summary>
    public bool IsServing { get; init; }

    /// <summary>The reason why clients should use another node; null if there is none.</summary>
    public string? NotReady { get; init; }

    public int ConnectionCount { get; init; }

    public IReadOnlyList<ReplicaStatus> Replicas { get; init; } = [];

    public IReadOnlyList<DirectoryStatus> Directories { get; init; } = [];

    /// <summary>The groups that this broker coordinates.</summary>
    public IReadOnlyList<GroupStatus> Groups { get; init; } = [];

    internal IReadOnlyList<NodeTrouble> Troubles { get; init; } = [];

    internal int ShareSessionCount { get; init; }

    /// <summary>The share groups whose records wait here for their dead-letter topics.</summary>
    internal IReadOnlyList<(string Group, long Count)> WaitingLetters { get; init; } = [];

    /// <summary>The share partitions whose state this broker stores.</summary>
    internal IReadOnlyList<(ShareKey Key, ShareState State)> Shares { get; init; } = [];
}

/// <summary>One log directory of a node.</summary>
public sealed record DirectoryStatus(string Path, string? OfflineReason)
{
    /// <summary>The repairs of each kind that has had one.</summary>
    internal IReadOnlyList<KeyValuePair<string, long>> Repairs { get; init; } = [];

    internal static DirectoryStatus Of(LogDirectory it) =>
        new(it.Disk.Name, it.OfflineReason) { Repairs = [.. it.Repairs.Counts] };
}

/// <summary>One group and its committed offsets.</summary>
public sealed record GroupStatus(
    string Id, string State, IReadOnlyList<(TopicPartition Partition, Offset Offset)> Offsets)
{
    /// <summary>The group epoch of a streams group; null for other group types.</summary>
    internal int? StreamsEpoch { get; init; }

    internal string Protocol { get; init; } = "";

    internal static GroupStatus Of(Group group) => new(
        group.Id,
        group.Members.StateName,
        [.. group.Offsets.All.Select(static one => (one.Key, new Offset(one.Value.Offset)))])
    {
        StreamsEpoch = (group.Members as StreamsMembers)?.Group.Epoch,
        Protocol = group.Members.GroupType,
    };
}
