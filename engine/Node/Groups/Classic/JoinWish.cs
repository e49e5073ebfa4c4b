using System.Collections.Generic;

namespace Testbed.Node.Groups;

/// <summary>The content of a JoinGroup request.</summary>
public sealed record JoinWish
{
    /// <summary>The member id; empty if the client has none yet.</summary>
    public required string MemberId { get; init; }

    /// <summary>group.instance.id (KIP-345); null for a dynamic member.</summary>
    public string? InstanceId { get; init; }

    public required string ClientId { get; init; }

    public required string ClientHost { get; init; }

    public required int SessionTimeoutMs { get; init; }

    public required int RebalanceTimeoutMs { get; init; }

    public required string ProtocolType { get; init; }

    /// <summary>The protocols that the member supports, in order of preference.</summary>
    public required IReadOnlyList<MemberProtocol> Protocols { get; init; }

    /// <summary>
    /// Whether the client handles MEMBER_ID_REQUIRED by joining again with the id from that response
    /// (KIP-394).
    /// </summary>
    public bool NeedsKnownId { get; init; }

    /// <summary>Whether the client supports SkipAssignment in the response (KIP-814).</summary>
    public bool CanSkipAssignment { get; init; }
}
