using System.Collections.Immutable;

namespace Testbed.Sim.Oracles;

/// <summary>Guarantees about idempotent producers and transactions.</summary>
internal static class TransactionPromiseRows
{
    public static ImmutableArray<PromiseRow> Rows { get; } =
    [
        PromiseRow.Oracle(
            "T1",
            "A producer's records are stored once each and in sequence order, and a retried batch "
                + "is recognized as a duplicate.",
            "SequencesHaveNoGap, ProducerProgram"),
        PromiseRow.Oracle("T2", "A log's producer state matches its batches.", "SnapshotIsOfLog"),
        PromiseRow.Waits("T3", "A fenced producer cannot write.", "transactions"),
        PromiseRow.Waits("T4", "A record can be added only to an open transaction.", "transactions"),
        PromiseRow.Waits("T5", "A transaction commits everywhere or nowhere.", "transactions"),
        PromiseRow.Waits("T6", "A marker never decides a later transaction.", "transactions"),
        PromiseRow.Waits(
            "T7",
            "The last stable offset is where the first open transaction begins, and moves on when it ends.",
            "transactions"),
        PromiseRow.Waits("T8", "Each pair of producer id and epoch is issued only once.", "transactions"),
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
