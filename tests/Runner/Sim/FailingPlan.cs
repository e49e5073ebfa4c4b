using System.Collections.Immutable;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;

namespace Testbed.Tests.Runner.Sim;

/// <summary>
/// A short plan whose disk only pretends to sync, so that a power cut loses data promised to be durable. Some
/// other parts of the plan are unrelated to that failure.
/// </summary>
internal static class FailingPlan
{
    private const int Broker = 1;
    private const int Producer = 101;
    private const int Consumer = 201;
    private const string Topic = "history";

    public static Plan Of(ulong seed) => new()
    {
        Seed = seed,
        DurationMs = 2_000,
        Nodes = [new NodePlan { Id = Broker }],
        Topics =
        [
            new TopicPlan
            {
                Name = Topic,
                Configs = ImmutableSortedDictionary<string, string>.Empty.Add("durability", "fsync"),
            },
        ],
        Clients =
        [
            new ProducerPlan { Id = Producer, Topic = Topic },
            new ConsumerPlan { Id = Consumer, Topic = Topic },
        ],
        Faults =
        [
            new ConnectionReset(Broker, Producer) { Id = 2, AtMs = 700 },
            new LyingSync(Broker, "data") { Id = 1, AtMs = 1_000 },
            new PowerCut(Broker, DownMs: 100) { Id = 3, AtMs = 1_500 },
        ],
    };

    /// <summary>The same without the lie.</summary>
    public static Plan Sound(ulong seed)
    {
        var plan = Of(seed);
        return plan with { Faults = [plan.Faults[0], plan.Faults[2]] };
    }
}
