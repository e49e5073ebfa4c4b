using System.Collections.Generic;
using Testbed.Node.Groups;
using Testbed.Wire;

namespace Testbed.Tests.Engine.Node.Groups;

/// <summary>A member of a group as a test has it, of either protocol.</summary>
internal interface IBenchMember
{
    string Id { get; }

    /// <summary>
    /// The partitions that the member reads; empty once it knows that it is out of the group.
    /// </summary>
    SortedSet<TopicIdPartition> Owned { get; }

    IReadOnlyList<string> Topics { get; }

    /// <summary>It gives nothing up for now.</summary>
    bool IsSlow { get; set; }

    /// <summary>Says that it is there, or joins, and does what it is told.</summary>
    ErrorCode Beat();

    ErrorCode Leave(bool forAWhile = false);
}
