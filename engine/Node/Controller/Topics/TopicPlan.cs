using System.Collections.Generic;
using Testbed.Wire;

namespace Testbed.Node.Controller;

/// <summary>
/// The outcome of creating a topic or partitions: an error, or each new partition's replicas.
/// </summary>
public sealed record TopicPlan(AdminError? Error, IReadOnlyList<IReadOnlyList<int>> Assignment)
{
    public int PartitionCount => Assignment.Count;

    public int ReplicationFactor => Assignment[0].Count;

    public static TopicPlan Refused(ErrorCode code, string message) => new(new AdminError(code, message), []);
}
