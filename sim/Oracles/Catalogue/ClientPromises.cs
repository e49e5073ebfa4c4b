using System.Collections.Immutable;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Guarantees about the responses and records that clients receive. The ids are Jepsen's names where it has
/// one.
/// </summary>
internal static class ClientPromises
{
    public static ImmutableArray<PromiseRow> Rows { get; } =
    [
        PromiseRow.Clients(
            "lost-write",
            "An acknowledged record is read by whoever reads that far.",
            "clients' histories"),
        PromiseRow.Clients("duplicate", "A record is stored once.", "clients' histories"),
        PromiseRow.Clients(
            "inconsistent-offsets",
            "An offset shows one record for ever.",
            "clients' histories"),
        PromiseRow.Clients(
            "aborted-read",
            "A record that is said not to be stored is never read.",
            "clients' histories"),
        PromiseRow.Clients("unsent-read", "What is read was sent, with these bytes.", "clients' histories"),
        PromiseRow.Clients(
            "order",
            "A producer's records stand in the order in which it sent them.",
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
        PromiseRow.Clients(
            "poll-skip",
            "A consumer leaves out nothing from one poll to the next.",
            "clients' histories"),
        PromiseRow.Clients(
            "int-poll-skip",
            "A consumer leaves out nothing within a poll.",
            "clients' histories"),
        PromiseRow.Clients(
            "nonmonotonic-poll",
            "A consumer gets offsets upwards from one poll to the next.",
            "clients' histories"),
        PromiseRow.Clients(
            "int-nonmonotonic-poll",
            "A consumer gets offsets upwards within a poll.",
            "clients' histories"),
        PromiseRow.Clients(
            "nonmonotonic-send",
            "A producer's records get offsets upwards from one send to the next.",
            "clients' histories"),
        PromiseRow.Clients(
            "int-nonmonotonic-send",
            "A producer's records get offsets upwards within a send.",
            "clients' histories"),
        PromiseRow.Clients(
            "compacted-value",
            "The last value of a key is there after compaction, or a later one.",
            "clients' histories"),
        PromiseRow.Clients("refused", "An idempotent producer is not refused.", "clients' histories"),
    ];
}
