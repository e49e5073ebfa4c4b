using System.Collections.Generic;

namespace Testbed.Tests.Planted;

/// <summary>The bugs that a simulator must find in the coordinators of consumer groups.</summary>
internal static class PlantedGroupBugs
{
    private const string ClassicMembers = "engine/Node/Groups/Classic/ClassicMembers.cs";
    private const string Coordinator = "engine/Node/Coordinators/GroupCoordinator.cs";

    public static IReadOnlyList<PlantedBug> All { get; } =
    [
        // A member that is out of the group still commits: records are read twice, or not at all.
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

        // A consumer that the group has given up commits as if it had never been in it.
        new("lost-member-commits", ["G4"], [
            new(
                "engine/Client/Groups/GroupMembership.cs",
                "!TakesPart || Member.IsInGeneration",
                "TakesPart || !TakesPart"),
        ]),

        // Groups are served as soon as the first part of the log is read (KAFKA-5600).
        new("group-partly-loaded", ["G5", "G6", "G7", "G4"], [
            new(
                "engine/Node/Coordinators/GroupPartition.cs",
                "var problem = await new CoordinatorReader(",
                "IsLoaded = true;\n        var problem = await new CoordinatorReader("),
        ]),

        // A coordinator that has yet to read the log says that nothing is committed.
        new("offsets-before-loading", ["G5", "G7", "G4"], [
            new(
                Coordinator,
                "error = found.IsLoaded ? ErrorCode.None : ErrorCode.CoordinatorLoadInProgress;",
                "error = ErrorCode.None;"),
            new(Coordinator, "return found.IsLoaded ? found : null;", "return found;"),
        ]),

        // A partition is another's as soon as its member is to give it up (KIP-848).
        new("assigned-before-revoked", ["G2"], [
            new(
                "engine/Node/Groups/Consumer/ConsumerGroup.cs",
                "assignment.Assigned.Keys.Concat(assignment.Revoking.Keys)",
                "assignment.Assigned.Keys"),
        ]),

        // Offsets grow old though members read on from them (KIP-211).
        new("read-offsets-expire", ["G8"], [
            new(
                "engine/Node/Groups/Consumer/ConsumerMembers.cs",
                "_subscriptions.AllNames();",
                "new SortedSet<string>();"),
        ]),

        // Offsets of a group expire while its members join again.
        new("offsets-expire-in-rebalance", ["G8"], [
            new(
                "engine/Node/Groups/Group.cs",
                "Members.IsRebalancing ? null : Members.Subscribed()",
                "Members.IsRebalancing ? new System.Collections.Generic.SortedSet<string>() "
                    + ": Members.Subscribed()"),
        ]),

        // A heartbeat that does not list partitions counts as giving them up: a busy member still reads them.
        new("silence-acknowledges", ["G2"], [
            new(
                "engine/Node/Groups/Consumer/Reconciliation.cs",
                "Owned is null || Owned.Contains(one)",
                "Owned is not null && Owned.Contains(one)"),
        ]),

        // Members have the short time of a first generation to join again, not their own (KIP-134).
        new("busy-members-dropped", ["G11"], [
            new(
                "engine/Node/Groups/Classic/Rebalance.cs",
                "_joinBy = _isFirst ? FirstJoinBy() : _joinMaxBy;",
                "_joinBy = FirstJoinBy();"),
        ]),

        // A member that has given partitions up in time is still waited for, and loses its place.
        new("revocation-still-awaited", ["G11"], [
            new(
                "engine/Node/Groups/Consumer/MemberProgress.cs",
                "if (isNew)",
                "if (isNew && group.AssignmentOf(memberId).State == MemberState.UnrevokedPartitions)"),
        ]),

        // That a member has left is not in the log: the next coordinator waits for it.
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

        // Two processes are the same instance, and both are heard (KAFKA-8500).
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

        // Groups go on while their log is being closed: the next start does not take it.
        new("coordinator-not-stopped", ["S3", "V1"], [
            new("engine/Node/BrokerServer.cs", "            _coordinator!.Stop();\n", ""),
        ]) { Replicas = 3 },
    ];
}
