using System.Collections.Immutable;

namespace Testbed.Sim.Oracles;

/// <summary>Guarantees about fetch responses and offset lookups.</summary>
internal static class FetchPromises
{
    public static ImmutableArray<PromiseRow> Rows { get; } =
    [
        PromiseRow.Oracle(
            "F1",
            "Consumers are given only what is committed, and what the answer itself says is readable.",
            "ReadIsCommitted, ConsumerProgram"),
        PromiseRow.Waits(
            "F2",
            "A reader of committed records hears of every aborted transaction in what it is given.",
            "transactions"),
        PromiseRow.Clients(
            "F3",
            "A consumer gets offsets upwards and leaves out nothing that is there.",
            "int-poll-skip, poll-skip, nonmonotonic-poll"),
        PromiseRow.Oracle(
            "F4",
            "A fetch with a wrong leader epoch or an earlier topic of the same name is refused.",
            "StaleFetches"),
        PromiseRow.Tests("F5", "A fetch session gives what full fetches would.", "FetchSessionsTests"),
        PromiseRow.Oracle(
            "F6",
            "What is there can be read: a consumer is refused only an offset that is not.",
            "ConsumerProgram, KeyedReader"),
        PromiseRow.Oracle(
            "F7",
            "Followers give consumers the beginning of what is committed.",
            "PartitionSteps"),
        PromiseRow.Oracle(
            "F8",
            "Offsets found by time are those that reading everything would find; the latest is committed.",
            "EndIsCommitted, TimeLookups"),
        PromiseRow.Tests(
            "F9",
            "A fetch brings at least one whole batch when there is one.",
            "FetchSessionsTests"),
    ];
}
