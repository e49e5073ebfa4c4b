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
        PromiseRow.Oracle(
            "T3",
            "A fenced producer cannot write.",
            "TransactionSteps, ExpectedTransactions"),
        PromiseRow.Oracle(
            "T4",
            "A record can be added only to an open transaction.",
            "TransactionSteps"),
        PromiseRow.Oracle(
            "T5",
            "A transaction commits everywhere or nowhere.",
            "TransactionSteps, ExpectedTransactions"),
        PromiseRow.Oracle(
            "T6",
            "A marker never decides a later transaction.",
            "TransactionSteps"),
        PromiseRow.Oracle(
            "T7",
            "The last stable offset is where the first open transaction begins, and moves on when it ends.",
            "StableOffsetIsExact, TransactionsEnd"),
        PromiseRow.Oracle(
            "T8",
            "Each pair of producer id and epoch is issued only once.",
            "TransactionSteps, ExpectedTransactions"),
        PromiseRow.Oracle(
            "T9",
            "A transaction survives the change of its coordinator as a whole.",
            "TransactionSteps, LoadedStateIsLogged"),
        PromiseRow.Oracle(
            "T10",
            "An append that failed leaves no transaction open.",
            "TransactionsEnd"),
        PromiseRow.Oracle(
            "T11",
            "Transactions are isolated as Kafka's are: nothing uncommitted is read.",
            "CommittedReaderProgram"),
        PromiseRow.Oracle(
            "T12", "Each record and response of a coordinator follows from a request or a timeout.",
            "TransactionalIdModel, CarelessWrites"),
        PromiseRow.Oracle("T13", "Transactions and their ids expire in time.", "TransactionalIdModel"),
    ];
}
