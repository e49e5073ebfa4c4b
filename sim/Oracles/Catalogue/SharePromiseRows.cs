using System.Collections.Immutable;

namespace Testbed.Sim.Oracles;

/// <summary>Guarantees of share groups.</summary>
internal static class SharePromiseRows
{
    public static ImmutableArray<PromiseRow> Rows { get; } =
    [
        PromiseRow.Oracle(
            "share-lock",
            "A record is locked for one member of a leader, and for the lock duration.",
            "LockLedger"),
        PromiseRow.Oracle(
            "share-confirmed",
            "A confirmed acknowledgement is committed, and no later leader undoes it.",
            "LockLedger"),
        PromiseRow.Oracle(
            "share-count",
            "Each delivery raises the delivery count by one, up to the limit.",
            "LockLedger"),
        PromiseRow.Oracle(
            "share-window",
            "Deliveries keep to MaxRecords and to the limit of records in flight.",
            "LockLedger"),
        PromiseRow.Oracle(
            "share-isolation",
            "A share group gets only the records that its isolation level allows.",
            "LockLedger"),
        PromiseRow.Oracle(
            "share-end",
            "Each record ends accepted, rejected, at its delivery limit or deleted.",
            "ShareOracles"),
        PromiseRow.Oracle(
            "share-dead-letter",
            "A failed record ends only after its correct dead letter is committed.",
            "DeadLetterChecks"),
        PromiseRow.Oracle(
            "share-state",
            "Share state follows the calls, survives a reload, and is pruned.",
            "ShareStateLog"),
        PromiseRow.Oracle(
            "share-member",
            "Members and assignments of a share group follow the heartbeats.",
            "ShareGroupChecks"),
        PromiseRow.Oracle(
            "share-response",
            "Share sessions and the admin APIs respond as the protocol defines.",
            "ShareSessionChecks"),
    ];
}
