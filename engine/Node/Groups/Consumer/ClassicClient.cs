using System.Collections.Generic;

namespace Testbed.Node.Groups;

/// <summary>The extra metadata of a classic-protocol member in a consumer group (KIP-848).</summary>
/// <param name="SessionTimeoutMs">
/// The timeout from JoinGroup. KIP-848 members use the group's timeout.
/// </param>
/// <param name="Protocols">The protocols that the member supports, in order of preference.</param>
public sealed record ClassicClient(int SessionTimeoutMs, IReadOnlyList<MemberProtocol> Protocols)
{
    public bool IsSameAs(ClassicClient? other) =>
        other is not null
        && SessionTimeoutMs == other.SessionTimeoutMs
        && MemberProtocol.AreSame(Protocols, other.Protocols);
}
