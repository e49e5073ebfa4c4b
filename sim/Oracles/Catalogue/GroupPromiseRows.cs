using System.Collections.Immutable;

namespace Testbed.Sim.Oracles;

/// <summary>Guarantees about consumer groups and their offsets.</summary>
internal static class GroupPromiseRows
{
    public static ImmutableArray<PromiseRow> Rows { get; } =
    [
        PromiseRow.Oracle(
            "G1",
            "A group generation has one leader and one assignment, with one owner per partition.",
            "OneOwnerInGeneration"),
        PromiseRow.Oracle("G2", "No two members own a partition at the same time.", "GivenUpFirst"),
        PromiseRow.Oracle("G3", "Group epochs and member epochs never decrease.", "GenerationsRise"),
        PromiseRow.Oracle(
            "G4",
            "A member of an older generation cannot change the group or its offsets.",
            "OldGenerationsAreRefused"),
        PromiseRow.Oracle(
            "G5",
            "A committed offset is kept until it is replaced or may expire.",
            "OffsetsAreLogged"),
        PromiseRow.Oracle(
            "G6",
            "A group's state matches its log, even after compaction or a coordinator change.",
            "MembersAreLogged"),
        PromiseRow.Oracle(
            "G7",
            "A coordinator that has not loaded a group returns an error instead of reporting no offsets.",
            "KnownBeforeTold"),
        PromiseRow.Oracle("G8", "Offsets expire only when no member uses them.", "NeededOffsetsStay"),
        PromiseRow.Oracle(
            "G9",
            "Offsets committed in a transaction take effect when it commits.",
            "GroupOracle"),
        PromiseRow.Clients(
            "G10",
            "Every record is read by some member, and processed once where that is promised.",
            "clients' histories"),
        PromiseRow.Clients(
            "G11",
            "A member that meets the group's timeouts stays in the group.",
            "clients' histories"),
        PromiseRow.Oracle(
            "G12", "Each group request has the effect and the response that the protocol defines.",
                "GroupModel"),
        PromiseRow.Oracle("G13", "Members and offsets expire neither early nor late.", "GroupModel"),
        PromiseRow.Oracle("G20", "An active task of a streams group has one owner.", "StreamsPromises"),
        PromiseRow.Oracle("G21", "A process never gets a second copy of a task.", "StreamsPromises"),
        PromiseRow.Oracle(
            "G22", "A target assignment has all tasks and standbys, and is even and sticky.",
            "StreamsPromises"),
        PromiseRow.Oracle(
            "G23", "A streams group is ready exactly if its topics fit its topology.", "StreamsContract"),
    ];
}
