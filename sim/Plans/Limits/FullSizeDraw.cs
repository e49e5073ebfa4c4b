using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Sim.Plans;

/// <summary>Adds clients that reach and change the limits which a plan cannot shrink.</summary>
internal static class FullSizeDraw
{
    private const string Topic = "large";
    private const int MiB = 1 << 20;
    private const int Churner = 430;
    private const int TopicReconfigurer = 431;
    private const int Hoarder = 435;
    private const int BrokerReconfigurer = 436;

    /// <summary>
    /// Adds batches above the smallest segment, and above the usual sizes of fetches and buffers. The brokers
    /// have different limits, so a follower must copy batches that it would refuse as a leader.
    /// </summary>
    public static Plan AddLargeBatches(Plan plan, Prng random)
    {
        if (plan.HasOnlyChurn || plan.Clients.OfType<AccessAdminPlan>().Any())
        {
            return plan;    // the small rates of cleaners and quotas would hold up such a batch for minutes
        }
        var replicas = plan.Topics.Max(static it => it.Replicas);
        var topic = TopicDraw.Lasting(plan.Seed, Topic, replicas) with { Replicas = replicas };
        var churner = new ChurnerPlan { Id = Churner, Topic = Topic, PauseMsMax = 600, SendsLarge = true };
        var reconfigurer = new ReconfigurerPlan
        {
            Id = TopicReconfigurer,
            Topic = Topic,
            PauseMsMax = random.Between(2_000, 20_000),
            Choices = TextOrder.Empty<IReadOnlyList<string>>()
                .Add("segment.bytes", [$"{MiB}"])
                .Add("max.message.bytes", [$"{MiB}", $"{2 * MiB}"]),
        };
        return replicas == 1 ? plan : plan with
        {
            Nodes = [.. plan.Nodes.Select(node => WithSizes(node, random))],
            Topics = [.. plan.Topics, topic],
            Clients = [.. plan.Clients, churner, reconfigurer],
        };
    }

    /// <summary>The limits leave room for all other machines once the hoarder has stopped.</summary>
    public static Plan AddManyConnections(Plan plan, Prng random)
    {
        var topic = plan.Topics[0].Name;
        var reconfigurer = new ReconfigurerPlan
        {
            Id = BrokerReconfigurer,
            Topic = topic,
            IsForBrokers = true,
            PauseMsMax = 2_000,
            Choices = TextOrder.Empty<IReadOnlyList<string>>()
                .Add("max.connections.per.ip", Limits(least: 100))
                .Add("max.connections", Limits(least: 230)),
        };
        var hoarder = new HoarderPlan { Id = Hoarder, Topic = topic, PauseMsMax = 5_000 };
        return plan with { Clients = [.. plan.Clients, hoarder, reconfigurer] };

        string[] Limits(int least) =>
            [.. Enumerable.Range(0, 3).Select(_ => $"{random.Between(least, HoarderPlan.ConnectionsMax)}")];
    }

    private static NodePlan WithSizes(NodePlan node, Prng random)
    {
        var isTight = node.Id % 2 == 0;
        var settings = isTight ? node.Settings.SetItem("log.segment.bytes", $"{MiB}") : node.Settings;
        settings = settings.SetItem("message.max.bytes", $"{(isTight ? random.Between(1, 2) : 2) * MiB}");
        return node with { Settings = settings };
    }
}
