using System.Collections.Immutable;

namespace Testbed.Sim.Oracles;

/// <summary>Guarantees about quotas, the simulator itself, and assertions and exceptions in nodes.</summary>
internal static class RunPromises
{
    public static ImmutableArray<PromiseRow> Rows { get; } =
    [
        PromiseRow.Waits(
            "Q1",
            "A client gets no more than its quota, and one without a quota is never slowed down.",
            "quotas"),
        PromiseRow.Waits(
            "Q2",
            "Replication and controllers are not slowed down by the quotas of clients.",
            "quotas"),
        PromiseRow.Waits("Q3", "Quotas change when things happen and nothing else.", "quotas"),
        PromiseRow.Tests("H1", "The same seed is the same run, event by event.", "PlanRunTests"),
        PromiseRow.Tests(
            "H2",
            "Nothing in a run knows real time, real chance, or the order of a hash table.",
            "EngineFenceTests, HashTableWalksTests"),
        PromiseRow.Tests("H3", "Oracles are silent about a sound engine.", "OracleSetTests"),
        PromiseRow.Tests("H4", "Runs come upon the rare branches that matter.", "PlanRunTests"),
        PromiseRow.Oracle("assertion", "What the program asserts of itself holds.", "World"),
        PromiseRow.Oracle("no-exception", "No exception escapes a unit of work.", "World"),
        PromiseRow.Oracle("time-goes-on", "Nothing posts itself for ever without time passing.", "World"),
        PromiseRow.Tests("run-ends", "A run brings its process neither down nor to a stop.", "SweepTests"),
        PromiseRow.Tests("same-everywhere", "A plan is the same run in every process.", "SweepTests"),
    ];
}
