using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>The brokers announce what a change of settings will delete.</summary>
public sealed class DeletionPreviewTests
{
    private const int SeedCount = 12;
    private const int ChangeCount = 5;
    private const int BurstCount = 6;

    /// <summary>
    /// Bursts of records are this far apart, and each limit lies between two of them. The seconds that the
    /// changes take then decide nothing, as if the clock stood still.
    /// </summary>
    private const long GapMs = 100_000;

    private static readonly string[] Topics = ["a", "b"];

    [Fact]
    [Trait("Set", "Slow")]
    public void The_announced_offsets_are_those_that_retention_deletes()
    {
        var outcomes =
            Enumerable.Range(1, SeedCount).SelectMany(static it => ChangeAtRandom((ulong)it)).ToList();

        Assert.Contains(true, outcomes);
        Assert.Contains(false, outcomes);
    }

    [Fact]
    public void Compaction_gets_an_upper_bound()
    {
        var bench = Start(count: 1, new NewTopic("a", 1, 1));
        bench.SendAll(new("a", 0), 7);

        var deletion =
            Assert.Single(Preview(bench, ConfigResourceKind.Topic, "a", new("cleanup.policy", "compact"))!);

        Assert.Equal(new("a", 0, 0, 0, HasGaps: false, CompactedCountMax: 7), deletion);
    }

    [Fact]
    public void A_partition_without_a_leader_is_named_only_for_a_change_that_keeps_less()
    {
        var bench = Start(count: 3, new NewTopic("a") { Assignment = [[3]] });
        bench.Crash(new(3), CrashKind.Process);
        bench.World.RunForMs(20_000);

        Assert.Equal([], Preview(bench, ConfigResourceKind.Topic, "a", new("retention.ms", "-1")));
        var unknown = Assert.Single(Preview(bench, ConfigResourceKind.Topic, "a", new("retention.ms", "1"))!);
        Assert.Equal(-1, unknown.StartOffset);
    }

    [Theory]
    [InlineData(ConfigResourceKind.Topic, "a", "retention.ms")]
    [InlineData(ConfigResourceKind.Topic, "a", "cleanup.policy")]
    [InlineData(ConfigResourceKind.Broker, "", "log.retention.ms")]
    [InlineData(ConfigResourceKind.Broker, "1", "log.cleaner.min.cleanable.ratio")]
    public void An_invalid_value_has_no_preview(ConfigResourceKind kind, string name, string setting) =>
        Assert.Null(Preview(Start(count: 1, new NewTopic("a", 1, 1)), kind, name, new(setting, "much")));

    private static ClusterBench Start(int count, params NewTopic[] topics)
    {
        var bench = new ClusterBench(
            seed: 1, count, settings: ["log.retention.check.interval.ms=500", "log.cleaner.enable=false"]);
        bench.Run(() => bench.Admin.CreateTopics(topics, 5_000));
        bench.World.RunForMs(500);
        return bench;
    }

    private static List<PartitionDeletion>? Preview(
        ClusterBench bench, ConfigResourceKind kind, string name, AlterConfigOp change) =>
        bench.Run(() => new DeletionPreviewer(bench.Cluster).Preview(kind, name, [change], 5_000));

    /// <summary>Yields for each change whether it has deleted anything.</summary>
    private static IEnumerable<bool> ChangeAtRandom(ulong seed)
    {
        var random = new Prng(seed);
        var topics =
            Topics.Select(static it => new NewTopic(it, 2, 1) { Configs = [new("segment.ms", "1000")] });
        var bench = Start(count: random.Chance(1, 4) ? 3 : 1, [.. topics]);
        var partitions = Topics.SelectMany(static it => (TopicPartition[])[new(it, 0), new(it, 1)]).ToList();
        for (var burst = 0; burst < BurstCount; burst++)
        {
            bench.World.RunForMs(burst == 0 ? 0 : GapMs);
            partitions.ForEach(it => Write(bench, it, random));
        }
        for (var count = 0; count < ChangeCount; count++)
        {
            var (kind, name, change) = Draw(bench, random);
            var announced =
                from it in Preview(bench, kind, name, change)!
                where it.EndOffset > it.StartOffset
                select (new TopicPartition(it.Topic, it.Partition), it.StartOffset, it.EndOffset);
            var before = partitions.ConvertAll(StartOf);

            var outcome = bench.Run(() => bench.Admin.AlterConfigs(kind, name, [change], 5_000));
            bench.World.RunForMs(2_000);

            Assert.Equal(ErrorCode.None, outcome.Value!.Error);
            var deleted =
                partitions.Zip(before, partitions.Select(StartOf)).Where(static it => it.Third > it.Second);
            Assert.Equal(deleted.Order(), announced.Order());
            yield return deleted.Any();
        }

        long StartOf(TopicPartition name) => bench.Ids
            .Select(id => bench.Node(id).Partitions.Find(name.Topic, name.Partition)?.Log.StartOffset.Value)
            .Max()!.Value;
    }

    /// <summary>Some bursts have the timestamps of long ago, as copied records do.</summary>
    private static void Write(ClusterBench bench, TopicPartition name, Prng random)
    {
        var producer = new Producer(bench.Cluster, new ProducerOptions());
        bench.Run(() => producer.Prepare(name.Topic, bench.World.Now.PlusMs(10_000)));
        long? timestampMs = random.Chance(1, 4) ? 1_000 : null;
        for (var count = random.Between(1, 4); count > 0; count--)
        {
            bench.Send(producer, new(name.Topic, new byte[1], new byte[random.Between(1, 300)])
            {
                Partition = name.Partition,
                TimestampMs = timestampMs,
            });
        }
    }

    private static (ConfigResourceKind, string, AlterConfigOp) Draw(ClusterBench bench, Prng random)
    {
        var ageMs = (random.Below(BurstCount + 1) * GapMs) + (GapMs / 2);
        (string Name, string Value)[] choices =
        [
            ("retention.ms", random.Chance(1, 4) ? "-1" : $"{ageMs}"),
            ("retention.bytes", random.Chance(1, 4) ? "-1" : $"{random.Below(3_000)}"),
            ("cleanup.policy", random.Shuffled(["delete", "compact", "compact,delete"])[0]),
            ("retention.timestamp.only", random.Chance(1, 2) ? "true" : "false"),
        ];
        var isOfTopic = random.Chance(1, 2);
        var (setting, value) = choices[random.Below(choices.Length - (isOfTopic ? 1 : 0))];
        var change =
            new AlterConfigOp(isOfTopic ? setting : $"log.{setting}", random.Chance(1, 5) ? null : value);
        var broker = random.Chance(1, 2) ? "" : $"{random.Shuffled(bench.Ids)[0]}";
        return isOfTopic
            ? (ConfigResourceKind.Topic, random.Shuffled(Topics)[0], change)
            : (ConfigResourceKind.Broker, broker, change);
    }
}
