using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>Sends group requests without retries, so that the test can check each response.</summary>
internal static class GroupCalls
{
    private const int BrokerPort = 9092;

    public static FindCoordinatorResponseCoordinator FindCoordinator(this ClusterBench bench, string group)
    {
        var request = new FindCoordinatorRequest { CoordinatorKeys = [group] };
        return bench.Ask<FindCoordinatorResponse>(bench.Running, BrokerPort, request, 4)!.Coordinators[0];
    }

    /// <summary>Commits an offset of partition t-0 wherever the coordinator is said to be.</summary>
    public static ErrorCode Commit(this ClusterBench bench, string group, long offset)
    {
        var found = bench.FindCoordinator(group);
        return found.ErrorCode == ErrorCode.None
            ? bench.Commit(group, offset, new NodeId(found.NodeId))
            : found.ErrorCode;
    }

    /// <summary>The same, at a node of the test's choice.</summary>
    public static ErrorCode Commit(this ClusterBench bench, string group, long offset, NodeId coordinator)
    {
        var part = new OffsetCommitRequestPartition { CommittedOffset = offset };
        var topic = new OffsetCommitRequestTopic { Name = "t", Partitions = [part] };
        var request = new OffsetCommitRequest { GroupId = group, Topics = [topic] };
        return bench.Ask<OffsetCommitResponse>(coordinator, BrokerPort, request, 8)!
            .Topics[0].Partitions[0].ErrorCode;
    }
}
