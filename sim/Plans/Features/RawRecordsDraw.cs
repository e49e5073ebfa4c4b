using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Sim.Plans;

/// <summary>Adds clients without a client library, and their topic.</summary>
internal static class RawRecordsDraw
{
    private const string Topic = "raw";
    private const int Operator = 310;
    private const int FirstClient = 311;

    public static Plan AddTo(Plan plan, Prng random)
    {
        var topic = TopicDraw.Lasting(plan.Seed, Topic, plan.Topics.Max(static topic => topic.Replicas));
        List<ClientPlan> clients =
        [
            .. Enumerable.Range(FirstClient, (int)random.Between(1, 2)).Select(
                id => new RawRecordsPlan { Id = id, Topic = Topic, PauseMsMax = random.Between(100, 500) }),
        ];
        if (plan.Nodes.Count > 1 && random.Chance(1, 3))
        {
            clients.Add(new ReassignerPlan { Id = Operator, Topic = Topic });
        }
        else if (plan.Nodes[0].Disks.Count > 1)
        {
            clients.Add(new MoverPlan { Id = Operator, Topic = Topic });
        }
        return plan with
        {
            Topics = [.. plan.Topics, topic with { Configs = topic.Configs.Add("retention.bytes", "-1") }],
            Clients = [.. plan.Clients, .. clients],
        };
    }
}
