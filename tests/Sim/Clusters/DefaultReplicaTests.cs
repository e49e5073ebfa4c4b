using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Backups;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Queries;
using Testbed.Node.Controller;
using Testbed.Node.Quorum;
using Testbed.Sim;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>The replicas and the min.insync.replicas that topics get without a setting.</summary>
public sealed class DefaultReplicaTests
{
    private const string Minimum = "min.insync.replicas";
    private const string Offsets = TopicNames.Offsets;
    private const string Transactions = TopicNames.Transactions;

    [Theory]
    [InlineData(1, 1, 1)]
    [InlineData(2, 2, 1)]
    [InlineData(3, 3, 2)]
    [InlineData(4, 3, 2)]
    [InlineData(3, 1, 1, "default.replication.factor=1")]
    [InlineData(3, 3, 1, "min.insync.replicas=1")]
    [InlineData(3, 3, 3, "min.insync.replicas=3")]
    public void A_new_topic_follows_the_brokers_unless_a_setting_decides(
        int brokers, int replicas, int minimum, params string[] settings)
    {
        var bench = new ClusterBench(seed: 1, brokers, settings: settings);

        Create(bench, new("orders"));

        Assert.Equal((replicas, minimum), ShapeOf(bench, "orders"));
        var broker = bench.Run(() => bench.Admin.DescribeConfigs(ConfigResourceKind.Broker, ["1"], 5_000));
        Assert.Equal(
            $"{replicas}",
            broker.Value![0].Entries.Single(it => it.Name == "default.replication.factor").Value);
        Assert.Empty(Warnings(bench).FindAll(static it => it.Kind == WeakTopics.SingleInSync));
    }

    [Fact]
    public void The_value_for_the_cluster_replaces_the_default_but_not_that_of_a_topic()
    {
        var bench = new ClusterBench(seed: 1, count: 3);
        Create(bench, new("plain"));
        Create(bench, new("chosen"));
        Alter(bench, ConfigResourceKind.Topic, "chosen", "2");

        Alter(bench, ConfigResourceKind.Broker, "", "1");
        Create(bench, new("later"));

        Assert.Equal((3, 1), ShapeOf(bench, "plain"));
        Assert.Equal((3, 2), ShapeOf(bench, "chosen"));
        Assert.Equal((3, 1), ShapeOf(bench, "later"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_topic_whose_minimum_is_removed_has_the_default(bool isReplaced)
    {
        var bench = new ClusterBench(seed: 1, count: 3);
        Create(bench, new("plain"));
        Create(bench, new("strict") { Configs = [new(Minimum, "3")] });
        Create(bench, new("pair", 1, 2) { Configs = [new(Minimum, "2")] });
        string[] topics = ["plain", "strict", "pair"];

        foreach (var topic in topics)
        {
            if (isReplaced)
            {
                Replace(bench, ConfigResource.OfTopic(topic), ("retention.ms", "86400000"));
            }
            else
            {
                Alter(bench, ConfigResourceKind.Topic, topic, null);
            }
        }

        Assert.Equal([2, 2, 1], topics.Select(it => ShapeOf(bench, it).Minimum));
        Alter(bench, ConfigResourceKind.Broker, "", "3");
        Assert.Equal([3, 3, 3], topics.Select(it => ShapeOf(bench, it).Minimum));
    }

    [Fact]
    public void A_tool_that_writes_back_the_configs_of_the_cluster_chooses_no_minimum()
    {
        var bench = new ClusterBench(seed: 1, count: 3);
        Create(bench, new("plain"));
        var stored = ImageOf(bench).Configs(ConfigResource.Cluster)[Minimum];

        Replace(bench, ConfigResource.Cluster, (Minimum, stored), ("log.retention.ms", "86400000"));
        Create(bench, new("later"));

        Assert.Equal((2, 2), (ShapeOf(bench, "plain").Minimum, ShapeOf(bench, "later").Minimum));
    }

    [Fact]
    public void A_restored_topic_has_the_default_as_a_default()
    {
        var bench = new ClusterBench(seed: 1, count: 3);
        Create(bench, new("plain"));
        var (image, restored) = (ImageOf(bench), new MetadataImage());
        var id = image.Topic("plain")!.Id;
        var metadata = bench.Run(async () =>
        {
            await bench.Cluster.Shard.Delay(1);
            return new MetadataSnapshot(default, [.. ImageRecords.Of(image)], null)
                .Write(new BatchMaker(bench.Cluster.Shard), MetadataVersions.Of);
        });
        var manifest = new BackupManifest("old", 0, new("", 0, 0, 0), [new(id, new("plain", 0))]);

        new RestoredCluster(
                manifest, metadata, new() { [4] = null, [5] = null, [6] = null }, RestoreChoice.All())
            .Records().ForEach(record => MetadataReplay.Apply(restored, record));

        Assert.Equal(2, TopicRules.Of(restored, new() { ClusterId = "" }, "plain").MinInSyncReplicas);
        Assert.Contains($"{id}", restored.Configs(DefaultMinimum.Resource).Keys);
    }

    [Fact]
    public void Topics_with_the_default_grow_when_the_third_broker_comes()
    {
        var (bench, late) = WithoutThirdBroker();
        Create(bench, new("plain", 4));
        Create(bench, new("chosen", 1, 2));
        Assert.Equal((2, 1), ShapeOf(bench, "plain"));
        Assert.Equal((2, 1), ShapeOf(bench, Offsets));

        bench.World.Restart(late);

        string[] growing = ["plain", Offsets, Transactions];
        bench.Until(() => growing.All(it => ShapeOf(bench, it) == (3, 2)));
        Assert.Equal((2, 1), ShapeOf(bench, "chosen"));
        Assert.EndsWith("followers lag: chosen", Assert.Single(Warnings(bench)).Words);
    }

    [Fact]
    public void An_own_topic_keeps_the_replicas_and_the_minimum_of_its_settings()
    {
        var (bench, late) =
            WithoutThirdBroker("offsets.topic.replication.factor=1", "transaction.state.log.min.isr=1");

        bench.World.Restart(late);

        bench.Until(() => ShapeOf(bench, Transactions).Replicas == 3);
        bench.World.RunForMs(5_000);
        Assert.Equal((3, 1), ShapeOf(bench, Transactions));
        Assert.Equal((1, 1), ShapeOf(bench, Offsets));
    }

    [Fact]
    public void An_operator_can_lower_the_replicas_of_an_own_topic()
    {
        var bench = new ClusterBench(seed: 1, count: 3, settings: ["offsets.topic.num.partitions=1"]);
        CreateOwn(bench, Offsets);

        Assert.Equal(ErrorCode.None, bench.Reassign(Offsets, 1, 2));

        bench.World.RunForMs(5_000);
        Assert.Equal(2, ShapeOf(bench, Offsets).Replicas);
    }

    private static (ClusterBench, NodeId) WithoutThirdBroker(params string[] settings)
    {
        var bench = new ClusterBench(seed: 1, count: 3, settings:
            ["offsets.topic.num.partitions=3", "transaction.state.log.num.partitions=1", .. settings]);
        var late = bench.Others[^1];
        bench.Crash(late, CrashKind.Process);
        bench.Until(() => ImageOf(bench).Broker(late)!.IsFenced);
        Assert.True(bench.Run(() => bench.Admin.UnregisterBroker(late, 5_000)).IsOk);
        CreateOwn(bench, Offsets);
        CreateOwn(bench, Transactions);
        return (bench, late);
    }

    private static void CreateOwn(ClusterBench bench, string topic)
    {
        var request = new MetadataRequest { Topics = [new() { Name = topic }] };
        bench.Ask<MetadataResponse>(bench.Controller, ClusterBench.BrokerPort, request, version: 4);
        bench.Until(() => ImageOf(bench).Topic(topic) is not null);
    }

    private static void Create(ClusterBench bench, NewTopic topic) =>
        Assert.Equal(
            ErrorCode.None, bench.Run(() => bench.Admin.CreateTopics([topic], 5_000)).Value![0].Error);

    private static void Alter(ClusterBench bench, ConfigResourceKind kind, string name, string? value) =>
        Assert.Equal(
            ErrorCode.None,
            bench.Run(() => bench.Admin.AlterConfigs(kind, name, [new(Minimum, value)], 5_000)).Value!.Error);

    private static void Replace(
        ClusterBench bench, ConfigResource resource, params (string Name, string Value)[] configs)
    {
        var entry = new AlterConfigsRequestResource
        {
            ResourceType = (sbyte)resource.Type,
            ResourceName = resource.Name,
            Configs =
            [
                .. configs.Select(static it =>
                    new AlterConfigsRequestAlterableConfig { Name = it.Name, Value = it.Value }),
            ],
        };
        var response = bench.Ask<AlterConfigsResponse>(
            bench.Controller, ClusterBench.BrokerPort, new AlterConfigsRequest { Resources = [entry] }, 2);
        Assert.Equal(ErrorCode.None, response!.Responses[0].ErrorCode);
        bench.World.RunForMs(500);
    }

    private static List<ClusterProblem> Warnings(ClusterBench bench)
    {
        var queries = new ClusterQueries(bench.Cluster);
        return bench.Run(async () => await WeakTopics.Find(queries, await HealthCheck.Run(queries)));
    }

    private static MetadataImage ImageOf(ClusterBench bench) => bench.Node(bench.Controller).Metadata.Image;

    private static (int Replicas, int Minimum) ShapeOf(ClusterBench bench, string topic)
    {
        var image = ImageOf(bench);
        return (
            image.Topic(topic)!.Partitions.Min(static it => it.Replicas.Count - it.AddingReplicas.Count),
            TopicRules.Of(image, new() { ClusterId = "" }, topic).MinInSyncReplicas);
    }
}
