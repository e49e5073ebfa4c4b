using System.Collections.Generic;

namespace Testbed.Tests.Planted;

/// <summary>
/// The bugs that a simulator must find in controllers: where Raft has been got wrong before, and what fenced
/// brokers must not do.
/// </summary>
internal static class PlantedQuorumBugs
{
    public static IReadOnlyList<PlantedBug> All { get; } =
    [
        // A snapshot of the metadata gets its name before it is on the disk: the log behind it may go.
        new("snapshot-named-first", ["S5"], [
            new(
                "engine/Node/Quorum/Storage/SnapshotStore.cs",
                "var done = await disk.Sync(file);",
                "var done = await disk.Write(file, 0, []);"),
        ]),

        // A vote leaves before it is on the disk: after a crash the same voter votes again.
        new("vote-not-durable", ["K2", "K3"], [
            new(
                "engine/Node/Quorum/EffectRunner.cs",
                "if (await log.SaveState(save.State))",
                "if (log.Problem is null)"),
        ]),

        // A vote is told while it is being written.
        new("vote-told-first", ["K2"], [
            new(
                "engine/Node/Quorum/EffectRunner.cs",
                "if (await log.SaveState(save.State))",
                "_ = log.SaveState(save.State);\n                    if (log.Problem is null)"),
        ]),

        // The log is emptied before the snapshot that replaces it is installed.
        new("log-emptied-first", ["K9"], [
            new(
                "engine/Node/Quorum/Storage/SnapshotKeeper.cs",
                "            || !log.Check(await store.Finish(id))\n"
                    + "            || await log.Empty(id.End) != IoStatus.Ok)",
                "            || await log.Empty(id.End) != IoStatus.Ok\n"
                    + "            || !log.Check(await store.Finish(id)))"),
        ]),

        // Who has lost an election forgets whom it has voted for, and votes once more in the same epoch.
        new("vote-erased", ["K1", "K2"], [
            new(
                "engine/Node/Quorum/Raft/Roles/Roles.cs",
                "BecomeUnattached(_replica.After(0, _replica.Timeouts.ElectionBackoffMaxMs));",
                "_replica.Remember(_replica.State with { VotedFor = ReplicaKey.None });\n"
                    + "BecomeUnattached(_replica.After(0, _replica.Timeouts.ElectionBackoffMaxMs));"),
        ]),

        // A leader counts what it has appended and not synced yet.
        new("leader-counts-unsynced", ["K4"], [
            new(
                "engine/Node/Quorum/Raft/Roles/Leader.cs",
                "? _replica.Log.FlushedEnd",
                "? _replica.Log.End"),
            new("engine/Node/Quorum/Raft/Replica.cs", "Invariant.Assert(end <= Log.FlushedEnd);", ""),
        ]),

        // A leader commits records of an earlier epoch by counting them (Raft, figure 8).
        new("earlier-epoch-committed", ["K4"], [
            new(
                "engine/Node/Quorum/Raft/Rules/CommitRules.cs",
                "return reached > epochStart ?",
                "return reached > highWatermark ?"),
        ]),

        // A snapshot is put upon the metadata there is: what was deleted meanwhile would stay (KAFKA-14894),
        // but the replay asserts already that a topic is made once.
        new("snapshot-over-image", ["assertion"], [
            new(
                "engine/Node/Metadata/ClusterMetadata.cs",
                "        Image = new MetadataImage();\n        Apply",
                "        Apply"),
        ]),

        // Controllers listen to those of other clusters.
        new("stranger-heard", ["K13", "K2", "K3"], [
            new(
                "engine/Node/Quorum/Raft/Rules/CallRules.cs",
                "if (call.ClusterId != clusterId)",
                "if (call.ClusterId.Length == 0)"),
        ]),

        // A leader's change counts although the partition has changed since it looked.
        new("stale-change-accepted", ["I7"], [
            new(
                "engine/Node/Controller/Partitions/PartitionAlteration.cs",
                "if (proposal.PartitionEpoch < partition.PartitionEpoch)",
                "if (proposal.PartitionEpoch < 0)"),
        ]),

        // A fenced broker goes on leading its partitions.
        new("fenced-broker-leads", ["C5"], [
            new(
                "engine/Node/Controller/Brokers/BrokerStanding.cs",
                "if (brokers.Count > 0)\n        {\n            PartitionChanges.Settle(draft);",
                "if (brokers.Count > 0)\n        {"),
        ]),
    ];
}
