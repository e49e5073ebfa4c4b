using System.Collections.Immutable;

namespace Testbed.Sim.Oracles;

/// <summary>Guarantees about consumer groups and their offsets.</summary>
internal static class GroupPromises
{
    public static ImmutableArray<PromiseRow> Rows { get; } =
    [
        PromiseRow.Oracle(
            "G1",
            "A generation of a group has one leader and one assignment, with each partition given once.",
            "OneOwnerInGeneration"),
        PromiseRow.Oracle("G2", "No two members hold a partition at the same time.", "GivenUpFirst"),
        PromiseRow.Oracle("G3", "Epochs of groups and members never go back.", "GenerationsRise"),
        PromiseRow.Oracle(
            "G4",
            "Who belongs to an older generation changes nothing.",
            "OldGenerationsAreRefused"),
        PromiseRow.Oracle(
            "G5",
            "A committed offset is there until another one is committed, or it may expire.",
            "OffsetsAreLogged"),
        PromiseRow.Oracle(
            "G6",
            "A group is what its log says, also after compaction and on another coordinator.",
            "MembersAreLogged"),
        PromiseRow.Oracle(
            "G7",
            "A coordinator that does not know a group yet says so, and not that it has no offsets.",
            "KnownBeforeTold"),
        PromiseRow.Oracle("G8", "Offsets expire only when nobody uses them.", "NeededOffsetsStay"),
        PromiseRow.Waits("G9", "Offsets committed in a transaction count when it commits.", "transactions"),
        PromiseRow.Clients(
            "G10",
            "Every record is read by some member, and processed once where that is promised.",
            "clients' histories"),
        PromiseRow.Clients(
            "G11",
            "A member that keeps the group's time limits stays in the group.",
            "clients' histories"),
    ];
}
