using System.Collections.Generic;

namespace Testbed.Node.Groups;

/// <summary>The sender and the partitions of an OffsetCommit request.</summary>
public sealed record CommitWish
{
    /// <summary>The member id; empty if the client is not a group member.</summary>
    public required string MemberId { get; init; }

    public string? InstanceId { get; init; }

    /// <summary>The generation or member epoch; negative if the client is not a group member.</summary>
    public required int Generation { get; init; }

    /// <summary>Whether the client can handle STALE_MEMBER_EPOCH (request version 9 or later).</summary>
    public bool KnowsEpochs { get; init; }

    public IReadOnlyList<TopicIdPartition> Partitions { get; init; } = [];
}
