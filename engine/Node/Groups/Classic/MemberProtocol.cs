using System;
using System.Collections.Generic;

namespace Testbed.Node.Groups;

/// <summary>
/// A protocol (assignor) that a member supports, with the member's opaque metadata for the group leader.
/// </summary>
public readonly record struct MemberProtocol(string Name, ReadOnlyMemory<byte> Metadata)
{
    /// <summary>Returns whether both lists have the same names and metadata in the same order.</summary>
    public static bool AreSame(IReadOnlyList<MemberProtocol> some, IReadOnlyList<MemberProtocol> others)
    {
        if (some.Count != others.Count)
        {
            return false;
        }
        for (var i = 0; i < some.Count; i++)
        {
            if (some[i].Name != others[i].Name
                || !some[i].Metadata.Span.SequenceEqual(others[i].Metadata.Span))
            {
                return false;
            }
        }
        return true;
    }
}
