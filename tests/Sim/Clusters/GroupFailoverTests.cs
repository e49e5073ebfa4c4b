using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Coordinators;
using Testbed.Sim;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>Groups whose coordinator goes.</summary>
public sealed class GroupFailoverTests
{
    private const string Group = "g";
    private const int BrokerPort = 9092;

    private readonly ClusterBench _bench = new(seed: 11, count: 3);

    private NodeId Coordinator => _bench.Node(_bench.Running).Metadata.Image.Topic(GroupCoordinator.Topic)
        ?.Partitions[GroupCoordinator.PartitionOf(Group, 50)].Leader ?? NodeId.None;

    [Fact]
    public void What_is_committed_is_there_whoever_coordinates()
    {
        _bench.Run(() => _bench.Admin.CreateTopics([new NewTopic("t", 1, 3)], 5_000));
        _bench.Until(() => IsFound());
        for (var offset = 1L; offset <= 3; offset++)
        {
            _bench.Until(() => Commit(offset) == ErrorCode.None);
            var killed = Coordinator;
            _bench.Crash(killed, CrashKind.Process);
            _bench.Until(() => Coordinator != killed && Coordinator != NodeId.None);
            _bench.Until(() => Fetch().ErrorCode == ErrorCode.None);

            Assert.Equal(offset, Fetch().Topics[0].Partitions[0].CommittedOffset);
            _bench.World.Restart(killed);
            _bench.Until(() => _bench.IsReady);
        }
    }

    /// <summary>Consumers that begin have to know where.</summary>
    [Fact]
    public void Offsets_are_told_while_too_few_replicas_are_there_to_commit_others()
    {
        _bench.Run(() => _bench.Admin.CreateTopics([new NewTopic("t", 1, 3)], 5_000));
        _bench.Until(() => IsFound());
        _bench.Until(() => Commit(1) == ErrorCode.None);
        LoseReplica();

        Assert.Equal(ErrorCode.CoordinatorNotAvailable, Commit(2));
        Assert.Equal(1, Fetch().Topics[0].Partitions[0].CommittedOffset);
    }

    /// <summary>The coordinator could not write the tombstones of the old offsets.</summary>
    [Fact]
    public void A_topic_made_anew_has_none_of_the_offsets_of_the_one_before()
    {
        _bench.Run(() => _bench.Admin.CreateTopics([new NewTopic("t", 1, 3)], 5_000));
        _bench.Until(() => IsFound());
        _bench.Until(() => Commit(5) == ErrorCode.None);
        LoseReplica();
        _bench.Run(() => _bench.Admin.DeleteTopics(["t"], 5_000));
        _bench.Run(() => _bench.Admin.CreateTopics([new NewTopic("t", 1, 2)], 5_000));
        _bench.World.RunForMs(5_000);

        Assert.Equal(-1, Fetch().Topics[0].Partitions[0].CommittedOffset);
    }

    /// <summary>The records that would remove the member must not block other requests.</summary>
    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public void A_member_that_dies_meanwhile_is_missed_once_there_are_enough(GroupProtocol protocol)
    {
        _bench.Run(() => _bench.Admin.CreateTopics([new NewTopic("t", 2, 3)], 5_000));
        _bench.Until(() => IsFound());
        _bench.Until(() => Commit(1) == ErrorCode.None);
        var options = new GroupOptions { GroupId = Group, SessionTimeoutMs = 10_000, Protocol = protocol };
        var (staying, dying) = (NewClient(), NewClient());
        var (stays, dies) = (Join(staying, options), Join(dying, options));
        _bench.Until(() => stays.Assignment.Count == 1 && dies.Assignment.Count == 1);
        _bench.World.RunForMs(8_000);
        var lost = LoseReplica();
        _bench.Do(dying.Close);
        _bench.World.RunForMs(60_000);
        Assert.Equal(ErrorCode.None, Fetch().ErrorCode);
        Assert.Single(stays.Assignment);

        _bench.World.Restart(lost);
        _bench.Until(() => stays.Assignment.Count == 2, limitMs: 120_000);
    }

    /// <summary>One more than the groups' topic can do without.</summary>
    private NodeId LoseReplica()
    {
        AlterConfigOp[] change = [new("min.insync.replicas", "3")];
        Assert.True(_bench.Run(() => _bench.Admin.AlterConfigs(
            ConfigResourceKind.Topic, GroupCoordinator.Topic, change, 5_000)).IsOk);
        var lost = _bench.Ids.First(id => id != Coordinator && id != _bench.Controller);
        _bench.Crash(lost, CrashKind.Process);
        _bench.World.RunForMs(40_000);
        return lost;
    }

    private ClusterClient NewClient() => new(_bench.Cluster.Shard, _bench.Cluster.Options);

    /// <summary>A member that polls until its client is closed.</summary>
    private GroupConsumer Join(ClusterClient cluster, GroupOptions options)
    {
        var consumer = new GroupConsumer(cluster, options, new ConsumerOptions());
        _bench.Do(() =>
        {
            consumer.Subscribe(["t"]);
            _ = Read();
        });
        return consumer;

        async EngineTask Read()
        {
            while (!cluster.IsClosed)
            {
                await consumer.Poll(1_000);
            }
        }
    }

    private bool IsFound()
    {
        var request = new FindCoordinatorRequest { CoordinatorKeys = [Group] };
        var found = _bench.Ask<FindCoordinatorResponse>(_bench.Ids[0], BrokerPort, request, version: 4)!;
        return found.Coordinators.Single().ErrorCode == ErrorCode.None;
    }

    private ErrorCode Commit(long offset) => _bench.Commit(Group, offset, Coordinator);

    /// <summary>Never "no offset" while the coordinator still reads.</summary>
    private OffsetFetchResponseGroup Fetch()
    {
        var topic = new OffsetFetchRequestTopics { Name = "t", PartitionIndexes = [0] };
        var group = new OffsetFetchRequestGroup { GroupId = Group, Topics = [topic] };
        return _bench.Ask<OffsetFetchResponse>(
            Coordinator, BrokerPort, new OffsetFetchRequest { Groups = [group] }, version: 8)!.Groups[0];
    }
}
