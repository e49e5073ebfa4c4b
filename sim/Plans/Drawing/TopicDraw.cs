using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Globalization;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Sim.Plans;

/// <summary>
/// Generates the random topics of a plan. One topic always retains all records. Some plans add a compacted
/// topic, a topic with short retention, or a topic that is repeatedly recreated.
/// </summary>
internal static class TopicDraw
{
    public const string PassingName = "passing";

    /// <param name="seed">The seed of the plan.</param>
    /// <param name="replicasMax">The highest replication factor.</param>
    public static IReadOnlyList<TopicPlan> Topics(ulong seed, int replicasMax)
    {
        var random = PlanDraw.Stream(seed, "topics");
        var isCached = random.Chance(1, 6);
        var topics = new List<TopicPlan> { History(PlanDraw.Stream(seed, "topic", 0), isCached) };
        if (random.Chance(1, 2))
        {
            topics.Add(Latest(PlanDraw.Stream(seed, "topic", 1), isCached));
        }
        if (random.Chance(1, 3))
        {
            topics.Add(Brief(PlanDraw.Stream(seed, "topic", 2), isCached));
        }
        if (random.Chance(1, 4))
        {
            topics.Add(Passing(PlanDraw.Stream(seed, "topic", 3), isCached));
        }
        return [.. topics.Select((topic, index) => Flushed(PlanDraw.Stream(seed, "flush", index), Replicated(
            PlanDraw.Stream(seed, "replicas", index), topic, replicasMax, isCached), isCached))];
    }

    /// <summary>Generates a topic for transactions that retains all records.</summary>
    public static TopicPlan Lasting(ulong seed, string name, int replicasMax)
    {
        var (random, isCached) = (PlanDraw.Stream(seed, $"topic-{name}"), IsCached(seed));
        return Replicated(random, History(random, isCached) with { Name = name }, replicasMax, isCached);
    }

    /// <summary>Generates a topic that is compacted, and loses its tombstones, during the run.</summary>
    public static TopicPlan Compacted(ulong seed, string name, int replicasMax)
    {
        var (random, isCached) = (PlanDraw.Stream(seed, $"topic-{name}"), IsCached(seed));
        return Replicated(random, Latest(random, isCached) with { Name = name }, replicasMax, isCached);
    }

    /// <summary>Generates a topic for transactions that is compacted or has a short retention.</summary>
    public static TopicPlan Shrinking(ulong seed, int replicasMax)
    {
        var (random, isCached) = (PlanDraw.Stream(seed, "topic-shrinking"), IsCached(seed));
        var topic = random.Chance(2, 3)
            ? Latest(random, isCached) with { Name = "balances" }
            : Brief(random, isCached) with { Name = "journal" };
        return Replicated(random, topic, replicasMax, isCached);
    }

    /// <summary>Repeats the first draw of <see cref="Topics"/>, so that all topics of a plan agree.</summary>
    private static bool IsCached(ulong seed) => PlanDraw.Stream(seed, "topics").Chance(1, 6);

    /// <summary>
    /// Gives some topics Kafka's flush settings. A synced topic may use flush.messages=1 instead of
    /// durability=fsync. Other topics may get a limit on unsynced data.
    /// </summary>
    private static TopicPlan Flushed(Prng random, TopicPlan topic, bool isCached)
    {
        var configs = topic.Configs;
        if (!isCached)
        {
            return random.Chance(3, 4)
                ? topic
                : topic with
                {
                    Configs = configs.SetItem("durability", "replicated").Add(TopicPlan.FlushMessages, "1"),
                };
        }
        configs = random.Chance(1, 2)
            ? configs.Add(TopicPlan.FlushMessages, Text(random.Between(2, 50)))
            : configs;
        return topic with
        {
            Configs = random.Chance(1, 2)
                ? configs.Add(TopicPlan.FlushMs, Text(random.Between(0, 1_500)))
                : configs,
        };
    }

    /// <summary>
    /// Picks the replication factor and min.insync.replicas. A topic that acknowledges without syncing
    /// tolerates min.insync.replicas - 1 crashes that lose unsynced data.
    /// </summary>
    private static TopicPlan Replicated(Prng random, TopicPlan topic, int replicasMax, bool isCached)
    {
        var replicas = (int)random.Between(1, replicasMax);
        var inSync = (int)random.Between(1, replicas);
        return topic with
        {
            Replicas = replicas,
            Configs = replicas == 1 ? topic.Configs : topic.Configs.Add("min.insync.replicas", Text(inSync)),
            LossyCrashesMax = isCached ? inSync - 1 : null,
        };
    }

    /// <summary>
    /// A topic that retains all records. With <paramref name="isCached"/> it acknowledges records that are
    /// only in the page cache, as Kafka does. A single replica then tolerates no power cut.
    /// </summary>
    private static TopicPlan History(Prng random, bool isCached) => new()
    {
        Name = "history",
        Partitions = (int)random.Between(1, 3),
        Configs = Configs(isCached, [
            ("retention.ms", "-1"),
            ("segment.ms", Text(random.Between(300, 6_000))),
        ]),
    };

    /// <summary>A topic that is rolled and compacted many times in a run.</summary>
    private static TopicPlan Latest(Prng random, bool isCached) => new()
    {
        Name = "latest",
        Configs = Configs(isCached, [
            ("cleanup.policy", "compact"),
            ("segment.ms", Text(random.Between(300, 2_500))),
            ("min.cleanable.dirty.ratio", "0.01"),
            ("delete.retention.ms", Text(random.Between(0, 4_000))),
            ("min.compaction.lag.ms", Text(random.Chance(1, 3) ? random.Between(1, 2_000) : 0)),
            ("file.delete.delay.ms", Text(random.Between(0, 1_000))),
        ]),
    };

    /// <summary>
    /// A topic whose records are deleted by retention during the run. Each limit often works alone, because
    /// the other would hide its mistakes.
    /// </summary>
    private static TopicPlan Brief(Prng random, bool isCached)
    {
        const long HourMs = 3_600_000;
        var (partitions, retentionMs) = ((int)random.Between(1, 2), random.Between(500, 6_000));
        var (segmentMs, delayMs) = (random.Between(100, 1_500), random.Between(0, 1_000));
        var sizeBytes = random.Chance(1, 2) ? random.Between(1_000, 30_000) : -1;
        return new()
        {
            Name = "brief",
            Partitions = partitions,
            Configs = Configs(isCached, [
                ("retention.ms", Text(sizeBytes > 0 && random.Chance(1, 2) ? HourMs : retentionMs)),
                ("segment.ms", Text(segmentMs)),
                ("file.delete.delay.ms", Text(delayMs)),
                ("retention.bytes", Text(sizeBytes)),
            ]),
        };
    }

    /// <summary>A topic that is deleted and recreated during the run.</summary>
    private static TopicPlan Passing(Prng random, bool isCached) => new()
    {
        Name = PassingName,
        Partitions = (int)random.Between(1, 3),
        Configs = Configs(isCached, [
            ("retention.ms", "-1"),
            ("segment.ms", Text(random.Between(100, 3_000))),
            ("file.delete.delay.ms", Text(random.Between(0, 2_000))),
        ]),
    };

    private static ImmutableSortedDictionary<string, string> Configs(
        bool isCached, (string Name, string Value)[] others) =>
        others.ToImmutableSortedDictionary(
            static one => one.Name, static one => one.Value, StringComparer.Ordinal)
            .Add("durability", isCached ? "replicated" : "fsync");

    private static string Text(long value) => value.ToString(CultureInfo.InvariantCulture);
}
