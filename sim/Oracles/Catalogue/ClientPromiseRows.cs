using System.Collections.Immutable;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Guarantees about the responses and records that clients receive. If Jepsen's Kafka tests have a name for a
/// violation, that name is the id.
/// </summary>
internal static class ClientPromiseRows
{
    /// <summary>The rules that the final check applies to each history with records.</summary>
    public static ImmutableArray<string> OfAllHistories { get; } =
    [
        "lost-write", "duplicate", "inconsistent-offsets", "aborted-read", "order",
        "sent-twice", "unseen", "poll-skip", "int-poll-skip", "nonmonotonic-poll", "int-nonmonotonic-poll",
        "nonmonotonic-send", "int-nonmonotonic-send",
    ];

    /// <summary>The further rules for a history with transactions.</summary>
    public static ImmutableArray<string> OfTransactions { get; } = ["precommitted-read", "cycle"];

    public static ImmutableArray<PromiseRow> Rows { get; } =
    [
        PromiseRow.Clients(
            "lost-write",
            "A consumer that reads past an acknowledged record receives it.",
            "clients' histories"),
        PromiseRow.Clients("duplicate", "A record is stored once.", "clients' histories"),
        PromiseRow.Clients(
            "inconsistent-offsets",
            "An offset always refers to the same record.",
            "clients' histories"),
        PromiseRow.Clients(
            "aborted-read",
            "A record whose send definitely failed is never read.",
            "clients' histories"),
        PromiseRow.Clients(
            "unsent-read",
            "Every record that is read was sent, with the same bytes.",
            "clients' histories"),
        PromiseRow.Clients(
            "order",
            "A producer's records are stored in the order in which it sent them.",
            "clients' histories"),
        PromiseRow.Clients("sent-twice", "The workload sends each record once.", "clients' histories"),
        PromiseRow.Clients("unseen", "After a run every acknowledged record was read.", "clients' histories"),
        PromiseRow.Clients(
            "precommitted-read",
            "Nothing is read before its transaction commits.",
            "clients' histories"),
        PromiseRow.Clients(
            "cycle",
            "No transaction reads, directly or not, from one that reads from it.",
            "clients' histories"),
        PromiseRow.Clients("poll-skip", "A consumer skips no record between polls.", "clients' histories"),
        PromiseRow.Clients(
            "int-poll-skip",
            "A consumer skips no record within a poll.",
            "clients' histories"),
        PromiseRow.Clients(
            "nonmonotonic-poll",
            "A consumer's offsets increase from one poll to the next.",
            "clients' histories"),
        PromiseRow.Clients(
            "int-nonmonotonic-poll",
            "A consumer's offsets increase within a poll.",
            "clients' histories"),
        PromiseRow.Clients(
            "nonmonotonic-send",
            "A producer's offsets increase from one send to the next.",
            "clients' histories"),
        PromiseRow.Clients(
            "int-nonmonotonic-send",
            "A producer's offsets increase within a send.",
            "clients' histories"),
        PromiseRow.Clients(
            "compacted-value",
            "Compaction keeps the last acknowledged value of a key, or a later value.",
            "clients' histories"),
        PromiseRow.Clients(
            "refused",
            "The broker does not reject an idempotent producer's batches.",
            "clients' histories"),
    ];
}
