using System.Collections.Generic;

namespace Testbed.Tests.Planted;

/// <summary>The bugs that the simulator must find in streams groups.</summary>
internal static class PlantedStreamsBugs
{
    private const string Folder = "engine/Node/Groups/Streams/";

    public static IReadOnlyList<PlantedBug> All { get; } =
    [
        // An empty group stays subscribed, so its offsets can neither expire nor be deleted (KAFKA-19372).
        new("empty-streams-group-subscribed", ["G12", "G13"], [
            new(Folder + "StreamsMembers.cs", "Count == 0 ? [] : Layout", "Layout"),
        ]),

        // A streams group is not loaded if its offsets precede its records in the log (KAFKA-20254).
        new("streams-group-lost-after-offsets", ["G6"], [
            new(
                "engine/Node/Groups/GroupReplay.cs",
                "is { } streams",
                "is { } streams && table.Find(streams)?.Members is not ClassicMembers"),
        ]),

        // A fenced member cannot join again with epoch 0 (KAFKA-19233).
        new("fenced-thread-cannot-rejoin", ["G12"], [
            new(
                Folder + "StreamsHeartbeats.cs",
                "beat.IsJoining ? RefusalOfJoin",
                "beat.IsJoining && group.HoldingOf(beat.Request.MemberId).PreviousEpoch == 0\n"
                    + "? RefusalOfJoin"),
        ]),

        // A member gets an active task that a member of another process still runs.
        new("task-active-twice", ["G20"], [
            new(Folder + "StreamsGroup.cs", "(member.Id).Count > 0", "(member.Id).Count > 1"),
        ]),

        // A thread gets a task while another thread of its process still has the standby.
        new("standby-beside-active", ["G21"], [
            new(Folder + "StreamsGroup.cs", ".Concat(HoldersOf(task.Standby))", ""),
        ]),

        // Each member may keep one task more than its share, so a new member can stay idle.
        new("tasks-uneven", ["G22"], [
            new(Folder + "StickyTaskAssignor.cs", "spare > 0 ? share + 1 : share", "share + 1"),
        ]),

        // Internal topics are created without the configs of the topology.
        new("internal-topic-configs-lost", ["G23"], [
            new(
                "engine/Node/Requests/Groups/InternalTopicCreation.cs",
                "topic.TopicConfigs.ConvertAll(",
                "topic.TopicConfigs[..0].ConvertAll("),
        ]),

        // The creation ends after the first topic and is never repeated, so the group does not settle.
        new("internal-topic-never-created", ["V2"], [
            new("engine/Node/Requests/Groups/InternalTopicCreation.cs", "_running.Remove(group);", ""),
            new("engine/Node/Requests/Groups/InternalTopicCreation.cs", "i < topics.Count &&", "i < 1 &&"),
        ]),

        // A producer may commit offsets for a thread that has lost its tasks.
        new("fenced-thread-commits-in-transaction", ["G12"], [
            new(
                Folder + "StreamsMembers.cs",
                "commit.Generation == holding.Epoch ?",
                "commit.Generation == holding.Epoch || commit.IsTransactional ?"),
        ]) { NeedsTransactions = true },

        // A static member that returns loses the target assignment of its predecessor.
        new("streams-instance-loses-target", ["G12"], [
            new(Folder + "StreamsInstances.cs", "id, [.. target])", "id, [.. target.Clear()])"),
        ]),
    ];
}
