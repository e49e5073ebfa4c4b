using System.Collections.Immutable;

namespace Testbed.Sim.Oracles;

/// <summary>Guarantees about the controllers and the metadata log.</summary>
internal static class QuorumPromises
{
    public static ImmutableArray<PromiseRow> Rows { get; } =
    [
        PromiseRow.Oracle("K1", "An epoch of the quorum has one leader.", "QuorumSteps"),
        PromiseRow.Oracle(
            "K2",
            "A node votes once in an epoch, and knows it after any crash.",
            "QuorumSteps, VoteIsDurable"),
        PromiseRow.Oracle("K3", "The quorum's epoch never goes back on any node.", "QuorumSteps"),
        PromiseRow.Oracle(
            "K4",
            "A new leader has every committed record, and commits only through one of its own.",
            "QuorumSteps"),
        PromiseRow.Oracle(
            "K5",
            "Epoch and offset name one batch of the metadata log for ever.",
            "MetadataIsTheSame, QuorumSteps"),
        PromiseRow.Oracle("K6", "What the quorum has committed is never cut.", "QuorumSteps"),
        PromiseRow.Oracle(
            "K7",
            "All nodes apply the same metadata records, once and in order.",
            "MetadataImages"),
        PromiseRow.Oracle("K8", "A snapshot says what the records before it say.", "MetadataImages"),
        PromiseRow.Oracle(
            "K9",
            "Where the metadata log begins there is a snapshot, durably.",
            "SnapshotBeforeLog"),
        PromiseRow.Oracle(
            "K10",
            "A new controller begins when it has applied everything before it.",
            "ControllersBegin"),
        PromiseRow.Oracle(
            "K11",
            "The voters change one at a time, each change committed before the next.",
            "VotersChangeInTurn"),
        PromiseRow.Oracle("K12", "Metadata that cannot be applied stops the node.", "MetadataStops"),
        PromiseRow.Oracle(
            "K13",
            "Messages of another cluster or directory are refused.",
            "StrangerProgram"),
        PromiseRow.Oracle(
            "K14",
            "A leader that cannot reach a majority steps down in bounded time.",
            "LeaderIsReached"),
    ];
}
