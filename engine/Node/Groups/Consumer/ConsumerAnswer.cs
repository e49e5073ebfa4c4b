using System.Collections.Generic;
using Testbed.Wire;

namespace Testbed.Node.Groups;

/// <summary>The content of a ConsumerGroupHeartbeat response.</summary>
/// <param name="Error">The error code, if the heartbeat was rejected.</param>
/// <param name="Message">The error message, or null.</param>
public sealed record ConsumerAnswer(ErrorCode Error, string? Message = null)
{
    public string? MemberId { get; init; }

    public int MemberEpoch { get; init; }

    public int HeartbeatIntervalMs { get; init; }

    /// <summary>The member's complete assignment; null if it has not changed.</summary>
    public IReadOnlyCollection<TopicIdPartition>? Assignment { get; init; }
}
