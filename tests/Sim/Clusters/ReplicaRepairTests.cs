using System;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Queries;
using Testbed.Node.Serving;
using Testbed.Sim;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>A replica finds damage in its segments, and takes the right bytes from another.</summary>
public sealed class ReplicaRepairTests
{
    private const string Segment = "orders-0/00000000000000000000.log";
    private const int BatchCount = 20;

    private static readonly TopicPartition Orders = new("orders", 0);

    private readonly ClusterBench _bench = new(seed: 1, count: 3, settings: ["log.scrub.interval.ms=60000"]);
    private readonly byte[] _sound;

    public ReplicaRepairTests()
    {
        _bench.Run(() =>
            _bench.Admin.CreateTopics([new NewTopic(Orders.Topic) { Assignment = [[1, 2, 3]] }], 5_000));
        for (byte batch = 0; batch < BatchCount; batch++)
        {
            _bench.SendAll(Orders, 1, fill: batch);
        }
        _sound = BytesOf(1);
    }

    private int BatchBytes => _sound.Length / BatchCount;

    [Theory]
    [InlineData(0, 500)]
    [InlineData(7, 7)]       // the offset
    [InlineData(7, 10)]      // the size
    [InlineData(7, 15)]      // the leader epoch
    [InlineData(19, 500)]
    public void The_scrubber_finds_damage_and_another_replica_repairs_it(int batch, int place)
    {
        Damage(2, batch, place);

        _bench.Until(() => BytesOf(2).SequenceEqual(_sound), 70_000);

        _bench.SendAll(Orders, 1);
        Assert.DoesNotContain(
            DiskOf(2).FilePaths(), static it => it.EndsWith(".torn", StringComparison.Ordinal));
    }

    [Fact]
    public void Replicas_with_damage_in_different_places_repair_each_other()
    {
        (int Node, int Batch)[] places = [(1, 3), (2, 3), (2, 9), (3, 9), (3, 4)];
        Array.ForEach(places, it => Damage(it.Node, it.Batch, 500 + it.Node));

        _bench.Until(() => _bench.Ids.All(id => BytesOf(id.Value).SequenceEqual(_sound)), 90_000);
    }

    [Fact]
    public void A_leader_serves_the_records_before_old_damage_and_then_hands_over()
    {
        Damage(1, 5, 500);
        Wait(30_000);

        Assert.Equal(5 * BatchBytes, Fetch(1, 0).Records.SizeBytes);
        Assert.Equal(ErrorCode.KafkaStorageError, Fetch(1, 5).ErrorCode);

        _bench.Until(() => _bench.Node(
            _bench.Controller).Metadata.Image.Topic(Orders.Topic)!.Partitions[0].Leader.Value == 2, 500);
        Wait(1_000);
        Assert.Equal(_sound, Fetch(1, 0).Records.Memory.ToArray());
    }

    [Fact]
    public void A_batch_that_no_replica_has_intact_stays_as_it_is()
    {
        Array.ForEach([1, 2, 3], node => Damage(node, 5, 500 + node));
        var damaged = BytesOf(1);

        Wait(90_000);

        Assert.Equal(damaged, BytesOf(1));
        Assert.Equal(ErrorCode.CorruptMessage, Fetch(1, 5).ErrorCode);
    }

    [Fact]
    public void A_scrub_of_one_broker_names_the_repair_that_it_has_caused_on_another()
    {
        Damage(1, 5, 500);
        Wait(31_000);
        var queries = new ClusterQueries(_bench.Cluster);

        var reports = _bench.Run(() => new ClusterScrub(null, broker: 3, 0).Run(queries));

        Assert.Equal(_sound, BytesOf(1));
        Assert.Equal([(1, true)], reports.Select(static it => (it.Broker, it.IsRepaired)));
        var check = _bench.Run(() => HealthCheck.Run(queries));
        Assert.Empty(check.Problems);
        Assert.True(Assert.Single(check.Warnings) is { Kind: NodeTrouble.Repaired, Node: 1 });
    }

    /// <summary>An earlier release's health check would take any trouble for a problem.</summary>
    [Fact]
    public void A_request_that_does_not_ask_for_repairs_gets_none()
    {
        Damage(1, 5, 500);
        _bench.Until(() => _bench.Node(new NodeId(1)).Directories[0].Repairs.Latest is not null, 70_000);

        var request = new DescribeLogDirsRequest { Topics = [], WantsTroubles = true };

        Assert.Empty(
            _bench.Ask<DescribeLogDirsResponse>(
                new NodeId(1), ClusterBench.BrokerPort, request, 4)!.Troubles);
    }

    private SimDisk DiskOf(int node) => _bench.World.Node(new NodeId(node)).Disks[0];

    private byte[] BytesOf(int node) => DiskOf(node).Contents(Segment)!;

    private void Damage(int node, int batch, int place) => _bench.Overwrite(
        new NodeId(node), Segment, (batch * BatchBytes) + place,
        (byte)(_sound[(batch * BatchBytes) + place] ^ 0x40));

    private void Wait(long ms)
    {
        var end = _bench.World.Now.PlusMs(ms);
        _bench.Until(() => _bench.World.Now >= end, 2 * ms);
    }

    private FetchResponsePartitionData Fetch(int node, long offset)
    {
        var part = new FetchRequestPartition { FetchOffset = offset, PartitionMaxBytes = 1 << 20 };
        var request = new FetchRequest { Topics = [new() { Topic = Orders.Topic, Partitions = [part] }] };
        return _bench.Ask<FetchResponse>(
            new NodeId(node), ClusterBench.BrokerPort, request, 12)!.Responses[0].Partitions[0];
    }
}
