using System.Collections.Generic;

namespace Testbed.Tests.Planted;

/// <summary>The bugs that the simulator must find in group coordinators.</summary>
internal static class PlantedGroupBugs
{
    private const string ClassicMembers = "engine/Node/Groups/Classic/ClassicMembers.cs";
    private const string Coordinator = "engine/Node/Coordinators/LedPartitions.cs";

    public static IReadOnlyList<PlantedBug> All { get; } =
    [
        // The coordinator accepts commits from former members, so records are read twice or skipped.
        new("old-member-commits", ["G4", "G5", "G10"], [
            new(
                ClassicMembers,
                "var error = Group.Check(commit.MemberId, commit.InstanceId, commit.Generation);",
                """
                if (Group.Find(commit.MemberId) is null || commit.Generation < Group.Generation)
                        {
                            return ErrorCode.None;
                        }
                        var error = Group.Check(commit.MemberId, commit.InstanceId, commit.Generation);
                """),
        ]),

        // A consumer that was removed from its group commits as if it had never been a member.
        new("lost-member-commits", ["G4"], [
            new(
                "engine/Client/Groups/GroupMembership.cs",
                "!TakesPart || Member.IsInGeneration",
                "TakesPart || !TakesPart"),
        ]),

        // The coordinator serves groups after loading only part of its log (KAFKA-5600).
        new("group-partly-loaded", ["G5", "G6", "G7", "G4"], [
            new(
                "engine/Node/Coordinators/LedPartition.cs",
                "var (end, problem) = await new CoordinatorReader(",
                "Phase = kind == CoordinatorLog.Group ? CoordinatorPhase.Loaded : Phase;\n"
                    + "var (end, problem) = await new CoordinatorReader("),
        ]),

        // A coordinator that has not loaded its log reports that no offsets are committed.
        new("offsets-before-loading", ["G5", "G7", "G4"], [
            new(
                Coordinator,
                "error = found.Led.IsLoaded ? ErrorCode.None : ErrorCode.CoordinatorLoadInProgress;",
                "error = ErrorCode.None;"),
            new(Coordinator, "return found.Led.IsLoaded ? found : null;", "return found;"),
        ]),

        // The coordinator reassigns a partition before its owner has revoked it (KIP-848).
        new("assigned-before-revoked", ["G6"], [
            new(
                "engine/Node/Groups/Consumer/ConsumerGroup.cs",
                "assignment.Assigned.Keys.Concat(assignment.Revoking.Keys)",
                "assignment.Assigned.Keys"),
        ]),

        // Committed offsets expire although members still subscribe to their topics (KIP-211).
        new("read-offsets-expire", ["G8"], [
            new(
                "engine/Node/Groups/Consumer/ConsumerMembers.cs",
                "_subscriptions.AllNames();",
                "new SortedSet<string>();"),
        ]),

        // Committed offsets expire during a rebalance.
        new("offsets-expire-in-rebalance", ["G8"], [
            new(
                "engine/Node/Groups/Group.cs",
                "Members.IsRebalancing ? null : Members.Subscribed()",
                "Members.IsRebalancing ? new System.Collections.Generic.SortedSet<string>() "
                    + ": Members.Subscribed()"),
        ]),

        // A heartbeat without a partition list confirms a revocation, although a busy member still reads the
        // partitions.
        new("silence-acknowledges", ["G2"], [
            new(
                "engine/Node/Groups/Consumer/Reconciliation.cs",
                "Owned is null || Owned.Contains(one)",
                "Owned is not null && Owned.Contains(one)"),
        ]),

        // Members must rejoin within the initial rebalance delay, not their rebalance timeout (KIP-134).
        new("busy-members-dropped", ["G11"], [
            new(
                "engine/Node/Groups/Classic/Rebalance.cs",
                "_joinBy = _isFirst ? FirstJoinBy() : _joinMaxBy;",
                "_joinBy = FirstJoinBy();"),
        ]),

        // The revocation timeout removes a member that revoked its partitions in time.
        new("revocation-still-awaited", ["G11"], [
            new(
                "engine/Node/Groups/Consumer/MemberProgress.cs",
                "if (isNew)",
                "if (isNew && group.AssignmentOf(memberId).State == MemberState.UnrevokedPartitions)"),
        ]),

        // The coordinator does not log that a member left, so the next coordinator waits for that member.
        new("departure-not-logged", ["G6"], [
            new(
                "engine/Node/Groups/Consumer/GroupChanges.cs",
                "_records.Add(record);",
                """
                if (record.Value is not null)
                        {
                            _records.Add(record);
                        }
                """),
        ]),

        // The coordinator accepts two processes with the same group instance id (KAFKA-8500).
        new("replaced-instance-not-fenced", ["G4", "G5"], [
            new(
                "engine/Node/Groups/Classic/ClassicGroup.cs",
                ": ErrorCode.FencedInstanceId;",
                ": ErrorCode.None;"),
            new(
                ClassicMembers,
                "Group.Find(commit.MemberId)!.Renew(_host.Now);",
                "Group.Find(commit.MemberId)?.Renew(_host.Now);"),
            new(
                ClassicMembers,
                "Group.Find(memberId)!.Renew(_host.Now);",
                "Group.Find(memberId)?.Renew(_host.Now);"),
        ]),

        // The coordinator keeps writing while its log is being closed, so the next start rejects the log.
        new("coordinator-not-stopped", ["S3", "V1"], [
            new("engine/Node/Apis/BrokerParts.cs", "        Groups.Stop();\n", ""),
        ]) { Replicas = 3 },
    ];
}
