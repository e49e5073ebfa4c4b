using System.Collections.Generic;
using System.Text;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Controller;
using Testbed.Node.Metadata;
using Testbed.Node.Quorum;
using Testbed.Node.Replication;
using Testbed.Sim;
using Testbed.Sim.Oracles;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Sim.Oracles;

/// <summary>Promises about the metadata log and what nodes make of it, each broken once.</summary>
public sealed class MetadataOracleTests
{
    private static readonly TopicPartition Metadata = new(MetadataQuorum.Topic, 0);
    private static readonly NodeId One = new(1);
    private static readonly Uuid Topic = new(1, 1);

    private readonly WatchedDisk _node = new();

    [Fact]
    public void One_epoch_and_offset_name_one_batch_on_all_nodes()
    {
        var oracle = new MetadataIsTheSame();
        Tell(1, crc: 7);
        Tell(2, crc: 7);
        _node.AssertInnocent();
        Tell(3, crc: 8);
        _node.AssertBroken("K5");

        void Tell(int node, uint crc) => oracle.OnTrace(
            _node.Bench.World,
            new NodeId(node),
            default,
            new BatchAppended(Metadata, new Offset(0), new Offset(1), new LeaderEpoch(1), crc));
    }

    [Fact]
    public void Nodes_that_are_as_far_know_the_same()
    {
        var oracle = new MetadataImages();
        var (image, same) = (ImageOf(Broker(1, 5)), ImageOf(Broker(1, 5)));
        oracle.Check(_node.Bench.World, One, image);
        oracle.Check(_node.Bench.World, new NodeId(2), same);
        _node.AssertInnocent();
        oracle.Check(_node.Bench.World, new NodeId(3), ImageOf(Broker(2, 5)));
        _node.AssertBroken("K7");
    }

    [Fact]
    public void A_part_that_was_equal_is_compared_again_after_it_changes()
    {
        var oracle = new MetadataImages();
        var topic = new TopicRecord { Name = "t", TopicId = Topic };
        for (var id = 1; id <= 2; id++)
        {
            oracle.Check(_node.Bench.World, new NodeId(id), ImageOf(topic));
            _node.AssertInnocent();
            oracle.Check(_node.Bench.World, new NodeId(id), ImageOf(topic, Partition(id, 1, 1)));
        }
        _node.AssertBroken("K7");
    }

    [Theory]
    [InlineData(1, 1, 1, false, null)]
    [InlineData(1, 1, 1, true, "C5")]
    [InlineData(2, 1, 1, false, "C1")]
    [InlineData(2, 2, 1, false, null)]
    [InlineData(1, 0, 1, false, "C2")]
    [InlineData(1, 1, 0, false, "C2")]
    public void Partitions_and_brokers_change_as_they_may(
        int leader, int leaderEpoch, int partitionEpoch, bool isFenced, string? expected)
    {
        var oracle = new BrokersTakePart();
        var topic = new TopicRecord { Name = "t", TopicId = Topic };
        oracle.Check(
            _node.Bench.World, One, ImageOf(Broker(1, 5), Broker(2, 6), topic, Partition(1, 1, 1)));
        _node.AssertInnocent();
        var more = new FeatureLevelRecord { Name = "f", FeatureLevel = 1 };
        var changed = Partition(leader, leaderEpoch, partitionEpoch);
        oracle.Check(
            _node.Bench.World, One, ImageOf(Broker(1, 5, isFenced), Broker(2, 6), topic, changed, more));
        _node.AssertBroken(expected);
    }

    [Fact]
    public void Replicas_have_the_same_batches_when_all_is_at_rest()
    {
        _node.Bench.World.AddNode(new NodeId(2), static _ => { });
        var topic = new TopicRecord { Name = WatchedDisk.Partition.Topic, TopicId = Topic };
        _node.Oracles.OnMetadata(One, ImageOf(Broker(1, 5), Broker(2, 6), topic, Partition(1, 1, 1)));
        _node.Oracles.OnRest();
        _node.AssertInnocent();
        _node.Emit(new BatchAppended(
            WatchedDisk.Partition, new Offset(0), new Offset(1), new LeaderEpoch(1), Crc: 7));
        _node.Oracles.OnRest();
        _node.AssertBroken("L5");
    }

    [Fact]
    public void A_broker_that_lives_again_has_a_later_epoch()
    {
        var oracle = new BrokersTakePart();
        oracle.Check(_node.Bench.World, One, ImageOf(Broker(1, 5)));
        oracle.Check(_node.Bench.World, One, ImageOf(Broker(2, 6), Broker(1, 5, incarnation: 9)));
        _node.AssertBroken("C4");
    }

    [Theory]
    [InlineData(1, null)]
    [InlineData(2, "C9")]
    public void A_broker_takes_part_when_it_knows_of_its_registration(long epoch, string? expected)
    {
        var oracle = new BrokersTakePart();
        oracle.Check(_node.Bench.World, One, ImageOf(Broker(2, 0), Broker(1, epoch, isFenced: true)));
        oracle.Check(
            _node.Bench.World, new NodeId(2), ImageOf(Broker(2, 0), Broker(3, 1), Broker(1, epoch)));
        _node.AssertBroken(expected);
    }

    [Theory]
    [InlineData(null, "K9")]
    [InlineData("00000000000000000009-0000000001.checkpoint", "K9")]
    [InlineData("00000000000000000010-0000000001.checkpoint", null)]
    public void The_log_begins_where_a_snapshot_ends(string? snapshot, string? expected)
    {
        const string Directory = MetadataQuorum.Directory;
        _node.Bench.Wait(_node.Disk.CreateDirectory(Directory));
        _node.Open($"{Directory}/00000000000000000000.log");
        _node.Open($"{Directory}/00000000000000000010.log");
        if (snapshot is not null)
        {
            _node.Open($"{Directory}/{snapshot}");
        }
        _node.Finish(_node.Disk.Delete($"{Directory}/00000000000000000000.log"));
        _node.AssertBroken(expected);
    }

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, "K9")]
    public void A_snapshot_is_there_before_the_log_goes_on_behind_it(bool isInOrder, string? expected)
    {
        const string Directory = MetadataQuorum.Directory;
        const string Segment = $"{Directory}/00000000000000000000.log";
        _node.Bench.Wait(_node.Disk.CreateDirectory(Directory));
        _node.Open(Segment);
        if (isInOrder)
        {
            _node.Open($"{Directory}/00000000000000000010-0000000001.checkpoint");
        }
        _node.Finish(_node.Disk.Delete(Segment));
        _node.Finish(_node.Disk.Open($"{Directory}/00000000000000000010.log", OpenMode.CreateEmpty));
        _node.AssertBroken(expected);
    }

    [Theory]
    [InlineData(3, null)]
    [InlineData(2, "K2")]    // the vote before
    public void A_vote_is_on_the_disk_before_it_counts(int written, string? expected)
    {
        _node.Bench.Wait(_node.Disk.CreateDirectory(MetadataQuorum.Directory));
        var file = _node.Open($"{MetadataQuorum.Directory}/quorum-state.tmp");
        var text = $"{{\"leaderId\":-1,\"leaderEpoch\":5,\"votedId\":{written},\"data_version\":0}}";
        _node.Bench.Write(file, 0, Encoding.UTF8.GetBytes(text));
        _node.Bench.Sync(file);
        _node.Finish(_node.Disk.Rename(
            $"{MetadataQuorum.Directory}/quorum-state.tmp", $"{MetadataQuorum.Directory}/quorum-state"));
        var vote = new ReplicaKey(new NodeId(3), Uuid.Zero);
        new VoteIsDurable().OnTrace(
            _node.Bench.World,
            One,
            default,
            new QuorumStateSaved(new ElectionState(new LeaderEpoch(5), NodeId.None, vote)));
        _node.AssertBroken(expected);
    }

    /// <summary>No log was opened for the new topic, so only the role tells which topic it is.</summary>
    [Fact]
    public void The_leader_of_a_recreated_topic_is_not_judged_by_the_deleted_topic()
    {
        var (oracle, world) = (new PartitionSteps(new LogIdentities()), _node.Bench.World);
        var image = ImageOf(new TopicRecord { Name = "t", TopicId = Topic }, Partition(1, 0, 0));
        oracle.OnMetadata(world, One, image);
        var (other, name) = (new NodeId(2), WatchedDisk.Partition);
        oracle.OnTrace(world, other, default, new PartitionOpened(name, Topic, default, default));

        oracle.OnTrace(world, other, default, new LeadershipBegan(name, new(2, 2), new(0), default, default));
        _node.AssertInnocent();

        oracle.OnTrace(world, other, default, new LeadershipBegan(name, Topic, new(0), default, default));
        _node.AssertBroken("C1");
    }

    /// <summary>That disk gets no marker of a clean stop, and has no partition to lose.</summary>
    [Theory]
    [InlineData(true, null)]
    [InlineData(false, "I10")]
    public void A_remounted_disk_with_only_metadata_makes_no_broker_unclean(
        bool hasOnlyMetadata, string? broken)
    {
        var (oracle, bench) = (new LossesAreRemembered(), new Bench(1));
        bench.World.Trace.AddOracle(oracle);
        bench.Device.HasOnlyMetadata = hasOnlyMetadata;
        bench.Crash(CrashKind.Process);
        bench.Crash(CrashKind.PowerCut);
        var broker = Broker(1, 5);
        broker.Fenced = true;
        bench.Shard.Trace.Emit(new BrokerRegistering(broker.IncarnationId, PreviousEpoch: 1));

        oracle.Check(bench.World, One, ImageOf(
            new FeatureLevelRecord { Name = Features.EligibleLeaderReplicas, FeatureLevel = 1 },
            broker,
            new TopicRecord { Name = "t", TopicId = Topic },
            Partition(1, 0, 0)));

        Assert.Equal(broken, bench.World.Violation?.Promise.Id);
    }

    /// <summary>The more records, the further it is.</summary>
    private static MetadataImage ImageOf(params IReadOnlyList<IMetadataRecord> records)
    {
        var settings = new ControllerSettings { ClusterId = "cluster" };
        var draft = new MetadataDraft(new MetadataImage(), settings, new BrokerSessions(0), Offset.Zero);
        draft.Add(records);
        return draft.Image;
    }

    private static RegisterBrokerRecord Broker(
        int id, long epoch, bool isFenced = false, ulong incarnation = 1) => new()
    {
        BrokerId = id,
        BrokerEpoch = epoch,
        Fenced = isFenced,
        IncarnationId = new Uuid(incarnation, (ulong)id),
    };

    private static PartitionRecord Partition(int leader, int leaderEpoch, int partitionEpoch) => new()
    {
        TopicId = Topic,
        PartitionId = 0,
        Replicas = [1, 2],
        Isr = [leader],
        Leader = leader,
        LeaderEpoch = leaderEpoch,
        PartitionEpoch = partitionEpoch,
    };
}
