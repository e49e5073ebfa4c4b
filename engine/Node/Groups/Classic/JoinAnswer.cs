using System.Collections.Generic;
using Testbed.Wire;

namespace Testbed.Node.Groups;

/// <summary>The content of a JoinGroup response.</summary>
public sealed record JoinAnswer(ErrorCode Error, string MemberId)
{
    public int Generation { get; init; } = -1;

    public string? ProtocolType { get; init; }

    public string? Protocol { get; init; }

    /// <summary>The member id of the group leader.</summary>
    public string Leader { get; init; } = "";

    /// <summary>Tells the leader not to compute a new assignment (KIP-814).</summary>
    public bool SkipsAssignment { get; init; }

    /// <summary>All members with their metadata. Empty unless the response goes to the leader.</summary>
    public IReadOnlyList<JoinedMember> Members { get; init; } = [];
}
