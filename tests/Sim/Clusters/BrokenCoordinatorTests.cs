using System.Linq;
using Testbed.Client;
using Testbed.Node.Coordinators;
using Testbed.Sim;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>Tests a coordinator when the stored state of some groups is unreadable.</summary>
public sealed class BrokenCoordinatorTests
{
    private const int BrokerPort = 9092;
    private const int Partitions = 50;

    private readonly ClusterBench _bench = new(seed: 11, count: 1);

    [Fact]
    public void Other_groups_are_listed_and_served()
    {
        _bench.Run(() => _bench.Admin.CreateTopics([new NewTopic("t", 1, 1)], 5_000));
        _bench.Until(() => Commit("hit") == ErrorCode.None && Commit("well") == ErrorCode.None);
        _bench.Stop(_bench.Ids[0]);
        _bench.World.RunForMs(3_000);
        _bench.Crash(_bench.Ids[0], CrashKind.Process);
        var hit = GroupCoordinator.PartitionOf("hit", Partitions);
        Assert.NotEqual(hit, GroupCoordinator.PartitionOf("well", Partitions));
        var log = $"{GroupCoordinator.Topic}-{hit}/00000000000000000000.log";
        Assert.NotNull(_bench.World.Node(_bench.Ids[0]).Disks[0].FlipBit(log, 700_000));
        _bench.World.Restart(_bench.Ids[0]);
        _bench.Until(() => _bench.IsReady);
        _bench.World.RunForMs(5_000);

        var list = _bench.Ask<ListGroupsResponse>(_bench.Ids[0], BrokerPort, new ListGroupsRequest(), 4)!;
        Assert.Equal((ErrorCode.None, "well"), (list.ErrorCode, list.Groups.Single().GroupId));
        Assert.Equal((ErrorCode.None, ErrorCode.NotCoordinator), (Commit("well"), Commit("hit")));
    }

    private ErrorCode Commit(string group)
    {
        _bench.FindCoordinator(group);
        return _bench.Commit(group, 1, _bench.Ids[0]);
    }
}
