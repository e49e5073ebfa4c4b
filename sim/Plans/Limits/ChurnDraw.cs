using System.Collections.Generic;
using System.Linq;
using Testbed.Compression;
using Testbed.Foundation;

namespace Testbed.Sim.Plans;

/// <summary>Adds a topic with any configs, and clients that churn it.</summary>
internal static class ChurnDraw
{
    private const string Name = "churn";
    private const int FirstChurner = 420;
    private const int Reconfigurer = 425;
    private const int Mover = 426;
    private const int Reassigner = 427;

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
                .SetItems(BrokerSettings.OfTransactions(random)),
        });
        var bare = plan with { Nodes = [.. nodes], Topics = [], Clients = [] };
        bare = bare with { Faults = [.. plan.Faults.Where(it => it.Nodes.All(bare.MachineIds.Contains))] };
        return Add(bare, ReplicasMax(plan), hasTransactions: true, random);
    }

    private static int ReplicasMax(Plan plan) => plan.Topics.Max(static topic => topic.Replicas);

    private static Plan Add(Plan plan, int replicasMax, bool hasTransactions, Prng random)
    {
        var topic = Topic(plan, replicasMax, random);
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
        };
    }

    private static TopicPlan Topic(Plan plan, int replicasMax, Prng random)
    {
        var settings = SettingRanges.OfTopics(withLossy: true).ToList();
        var always = settings.Where(static setting => setting.Name
            is "cleanup.policy" or "segment.bytes" or "delete.retention.ms" or "min.cleanable.dirty.ratio");
        var topic = TopicDraw.Lasting(plan.Seed, Name, replicasMax);
        topic = topic with
        {
            Partitions = (int)random.Between(1, 2),
            Configs = SettingsDraw.Add(topic.Configs.Remove("retention.ms"), always, random),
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
