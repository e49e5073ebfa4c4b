using System;
using System.Collections.Generic;

namespace Testbed.Node.Groups;

/// <summary>The server-side assignors that the broker supports (group.consumer.assignors).</summary>
public static class Assignors
{
    public const string Default = "uniform";

    /// <summary>
    /// Returns the named assignor, or null for an unknown name. An assignor returns the target assignment of
    /// each member, in input order.
    /// </summary>
    public static Func<AssignorInput, IReadOnlyList<SortedSet<TopicIdPartition>>>? Find(string name) =>
        name switch
        {
            Default => UniformAssignor.Assign,
            "range" => RangeAssignor.Assign,
            _ => null,
        };
}
