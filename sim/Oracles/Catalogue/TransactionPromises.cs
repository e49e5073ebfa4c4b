using System.Collections.Immutable;

namespace Testbed.Sim.Oracles;

/// <summary>Guarantees about idempotent producers and transactions.</summary>
internal static class TransactionPromises
{
    public static ImmutableArray<PromiseRow> Rows { get; } =
    [
        PromiseRow.Oracle(
            "T1",
            "A producer's records stand in the log once each, in the order of their sequences, "
                + "and a batch that is sent again is known again.",
            "SequencesHaveNoGap, ProducerProgram"),
        PromiseRow.Oracle("T2", "What a log knows of producers is what its batches say.", "SnapshotIsOfLog"),
        PromiseRow.Waits("T3", "A producer that was replaced writes nothing more.", "transactions"),
        PromiseRow.Waits("T4", "A record joins a transaction only while that one is open.", "transactions"),
        PromiseRow.Waits("T5", "A transaction commits everywhere or nowhere.", "transactions"),
        PromiseRow.Waits("T6", "A marker never decides a later transaction.", "transactions"),
        PromiseRow.Waits(
            "T7",
            "The last stable offset is where the first open transaction begins, and moves on when it ends.",
            "transactions"),
        PromiseRow.Waits("T8", "A producer id with its epoch is given once.", "transactions"),
        PromiseRow.Waits(
            "T9",
            "A transaction survives the change of its coordinator as a whole.",
            "transactions"),
        PromiseRow.Waits("T10", "An append that failed leaves no transaction open.", "transactions"),
        PromiseRow.Waits(
            "T11",
            "Transactions are isolated as Kafka's are: nothing uncommitted is read.",
            "transactions"),
    ];
}
