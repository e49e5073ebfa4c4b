using System.Collections.Generic;
using System.Linq;
using Testbed.Compression;
using Testbed.Foundation;
using Testbed.Sim.Faults;

namespace Testbed.Sim.Plans;

/// <summary>Adds a topic with any configs, and clients that churn it.</summary>
internal static class ChurnDraw
{
    private const string Name = "churn";
    private const int FirstChurner = 420;
    private const int Reconfigurer = 425;
    private const int Mover = 426;
    private const int Reassigner = 427;
    private const int FirstFault = 4_200;

    public static Plan AddTo(Plan plan, Prng random) => plan.HasOnlyChurn ? plan
        : Add(plan, ReplicasMax(plan), plan.Clients.OfType<TransactionalPlan>().Any(), random);

    /// <summary>
    /// Replaces all topics and clients, so that producers may expire and brokers get any defaults.
    /// </summary>
    public static Plan Replace(Plan plan, Prng random)
    {
        var expiry = SettingRanges.OfBrokers(withLossy: true)
            .Where(setting => setting.Name == Plan.ProducerExpiration && random.Chance(1, 2)).ToList();
        var nodes = plan.Nodes.Select(node => node with
        {
            Settings = SettingsDraw.Add(node.Settings, expiry, random)
                .SetItems(BrokerSettings.OfTransactions(random))
                .SetItem("broker.session.timeout.ms", "1500"),
        });
        var bare = plan with { Nodes = [.. nodes], Topics = [], Clients = [] };
        bare = bare with { Faults = [.. plan.Faults.Where(it => it.Nodes.All(bare.MachineIds.Contains))] };
        return Add(bare, ReplicasMax(plan), hasTransactions: random.Chance(2, 3), random);
    }

    private static int ReplicasMax(Plan plan) => plan.Topics.Max(static topic => topic.Replicas);

    private static Plan Add(Plan plan, int replicasMax, bool hasTransactions, Prng random)
    {
        var topic = Topic(plan, replicasMax, random);
        var isUnclean = !hasTransactions && replicasMax > 1 && random.Chance(1, 2);
        topic = !isUnclean ? topic : topic with
        {
            Replicas = 2,
            LossyCrashesMax = null,
            Configs = topic.Configs.SetItem("min.insync.replicas", "1").Add(TopicPlan.Unclean, "true"),
        };
        var faults = plan.Faults.Concat(replicasMax > 1 ? LeaderLosses(plan, isUnclean, random) : []);
        plan = random.Chance(1, 3) ? PlanKnobs.Turn(plan, nameof(Knobs.IdleSegments), random) : plan;
        var churners = Enumerable.Range(FirstChurner, (int)random.Between(2, 3)).Select(id => new ChurnerPlan
        {
            Id = id,
            Topic = Name,
            PauseMsMax = (int)random.Between(40, 250),
            RecordsMax = random.Chance(1, 10) ? 100 : (int)random.Between(1, 8),
            KeysMax = (int)new NumberRange(2, 60).Draw(random),
            SkewMs = random.Chance(1, 6) ? -1 : (int)new NumberRange(0, 3_000).Draw(random),
            Codec = (CompressionCodec)random.Between(0, (int)CompressionCodec.Zstd),
            IsTransactional = hasTransactions && random.Chance(2, 3),
            Deletes = random.Chance(1, 4),
        });
        return PlanKnobs.Turn(plan, nameof(Knobs.SegmentHalvings), random) with
        {
            Topics = [.. plan.Topics, topic],
            Clients = [.. plan.Clients, .. churners, .. Operators(plan, topic, random)],
            Faults = [.. faults.OrderBy(static fault => fault.AtMs)],
        };
    }

    private static IEnumerable<Fault> LeaderLosses(Plan plan, bool isUnclean, Prng random)
    {
        var brokers = plan.Nodes.Where(static node => node.IsBroker).Select(static node => node.Id);
        var draw = new FaultDraw(random, [.. brokers], [], [], lastingMsMax: 1);
        var count = plan.Faults.Count == 0 && !plan.HasOnlyChurn ? 0 : (int)random.Between(1, 5);
        return Enumerable.Range(FirstFault, count).Select(id =>
        {
            var atMs = random.Below(plan.DurationMs);
            var loss = LeaderAhead.Draw(draw) with { Id = id, Topic = Name, AtMs = atMs };
            return isUnclean && random.Chance(1, 2)
                ? loss with { LagMs = random.Between(500, 4_000), Writes = 1, ForMs = 3_000 }
                : loss;
        });
    }

    private static TopicPlan Topic(Plan plan, int replicasMax, Prng random)
    {
        var settings = SettingRanges.OfTopics(withLossy: true).ToList();
        var usual = settings.Where(setting => (setting.Name == "segment.bytes" && random.Chance(1, 2))
            || setting.Name is "cleanup.policy" or "delete.retention.ms" or "min.cleanable.dirty.ratio");
        var topic = TopicDraw.Lasting(plan.Seed, Name, replicasMax);
        if (plan.HasOnlyChurn && random.Chance(1, 3))
        {
            var inSync = int.Min(2, replicasMax);
            topic = topic with
            {
                Configs = topic.Configs.SetItem("durability", "replicated")
                    .SetItem("min.insync.replicas", $"{inSync}"),
                LossyCrashesMax = inSync - 1,
            };
        }
        topic = topic with
        {
            Replicas = int.Max(topic.Replicas, int.Min(2, replicasMax)),
            Partitions = (int)random.Between(1, 2),
            Configs = SettingsDraw.Add(topic.Configs.Remove("retention.ms"), usual, random),
        };
        return topic with { Configs = SettingsDraw.AddToTopic(topic, settings, random) };
    }

    private static IEnumerable<ClientPlan> Operators(Plan plan, TopicPlan topic, Prng random)
    {
        if (random.Chance(1, 2))
        {
            // The planned flush limits are promises of the whole run.
            var settings = SettingRanges.OfTopics(withLossy: true).Where(setting =>
                setting.Name is not (TopicPlan.FlushMs or TopicPlan.FlushMessages)
                || !topic.Configs.ContainsKey(setting.Name));
            yield return SettingsDraw.Reconfigurer(Reconfigurer, topic, settings, random);
        }
        if (plan.Nodes[0].Disks.Count > 1 && random.Chance(2, 3))
        {
            yield return new MoverPlan { Id = Mover, Topic = Name, PauseMsMax = random.Between(200, 4_000) };
        }
        if (plan.Nodes.Count > 1 && random.Chance(1, 3))
        {
            yield return new ReassignerPlan { Id = Reassigner, Topic = Name, PauseMsMax = 4_000 };
        }
    }
}
