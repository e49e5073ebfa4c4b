using System.Collections.Immutable;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;

namespace Testbed.Tests.Shared;

/// <summary>Plans whose runs break a promise.</summary>
internal static class BrokenPlans
{
    /// <summary>
    /// A disk only pretends to sync, and a power cut follows. Synced data is missing after the restart,
    /// unless an oracle fails the run earlier.
    /// </summary>
    public static Plan LyingSync(long brokenAtMs) => new()
    {
        Seed = 2,
        DurationMs = brokenAtMs + 2_000,
        Nodes =
        [
            new NodePlan
            {
                Id = 1,
                Settings = ImmutableSortedDictionary<string, string>.Empty.Add("log.durability", "fsync"),
            },
        ],
        Topics = [new TopicPlan { Name = "orders", Partitions = 3 }],
        Clients =
        [
            new ProducerPlan { Id = 101, Topic = "orders", PauseMsMax = 15 },
            new ProducerPlan { Id = 102, Topic = "orders", PauseMsMax = 15 },
            new ConsumerPlan { Id = 201, Topic = "orders" },
            new ConsumerPlan { Id = 202, Topic = "orders" },
        ],
        Faults =
        [
            new LyingSync(1, "data") { Id = 1, AtMs = brokenAtMs - 2_000 },
            new PowerCut(1, DownMs: 900) { Id = 2, AtMs = brokenAtMs - 1_000 },
        ],
    };
}
