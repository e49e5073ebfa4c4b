using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Coordinators;
using Testbed.Sim;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>
/// The last commit of a group waits for replicas that are gone: fewer are in sync than min.insync.replicas
/// asks for.
/// </summary>
public sealed class UncommittedOffsetsTests
{
    private const int BrokerPort = 9092;
    private static readonly int Index = GroupCoordinator.PartitionOf("g", 50);

    private readonly ClusterBench _bench = new(seed: 5, count: 5);

    /// <summary>Java's consumers before 3.9 end at any error here that they do not expect.</summary>
    [Fact]
    public void Who_asks_for_offsets_meanwhile_is_told_an_error_that_passes()
    {
        _bench.Run(() => _bench.Admin.CreateTopics([new NewTopic("t", 1, 5)], 5_000));
        _bench.Until(() => _bench.Commit("g", 1) == ErrorCode.None);
        AlterConfigOp[] two = [new("min.insync.replicas", "2")];
        Assert.True(_bench.Run(() => _bench.Admin.AlterConfigs(
            Testbed.Client.ConfigResourceKind.Topic, GroupCoordinator.Topic, two, 5_000)).IsOk);
        Assert.Equal(ErrorCode.None, _bench.Commit("g", 2));
        var leader = Image.Leader;

        foreach (var follower in Image.Replicas.Where(id => id != leader.Value).ToList())
        {
            _bench.Crash(new NodeId(follower), CrashKind.Process);
        }
        _ = _bench.Commit("g", 3, leader);
        _bench.World.RunForMs(15_000);
        var known = _bench.Node(leader).Metadata.Image.Topic(GroupCoordinator.Topic)!.Partitions[Index];
        Assert.Single(known.Isr);

        var request = new OffsetFetchRequest { Groups = [new OffsetFetchRequestGroup { GroupId = "g" }] };
        var told = _bench.Ask<OffsetFetchResponse>(leader, BrokerPort, request, 8)!.Groups[0].ErrorCode;
        Assert.Equal(ErrorCode.NotCoordinator, told);
    }

    private Testbed.Node.Controller.PartitionImage Image =>
        _bench.Node(_bench.Running).Metadata.Image.Topic(GroupCoordinator.Topic)!.Partitions[Index];
}
