using System.Collections.Generic;

namespace Testbed.Tests.Planted;

/// <summary>
/// The bugs that a simulator must find where partitions have replicas: what Kafka and others have got wrong,
/// by the KIP or the issue that mended it.
/// </summary>
internal static class PlantedReplicationBugs
{
    private const string LeaderCore = "engine/Node/Replication/LeaderCore.cs";
    private const string FollowedPartition = "engine/Node/Followers/FollowedPartition.cs";
    private const int Most = 5;

    public static IReadOnlyList<PlantedBug> All { get; } =
    [
        // A registration that arrives twice begins another broker epoch (KAFKA-16952).
        new("late-registration-counts", ["C4"], [
            new(
                "engine/Node/Controller/Brokers/BrokerRegistration.cs",
                "if (known is not null && known.IncarnationId == request.IncarnationId)",
                "if (known is not null && known.Epoch < 0)"),
        ]) { Replicas = Most },

        // What the leader has counts as committed, whatever its followers have.
        new("followers-not-waited-for", ["I2", "I5"], [
            new(LeaderCore, "committed = Offset.Min(committed, follower.End);", "_ = follower;"),
        ]) { Replicas = Most },

        // A follower cuts back to what it knows to be committed, not to where the logs part (KIP-101).
        new("cut-to-high-watermark", ["I1", "I2", "I3", "I5", "lost-write"], [
            new(
                "engine/Log/Epochs/LeaderEpochs.cs",
                "if (leaderEnd.Start == Offset.None)",
                "if (highWatermark >= Offset.Zero)"),
        ]) { Replicas = Most },

        // The leader waits for those that the controllers have in the ISR, not for those that it has asked
        // for (KIP-497).
        new("proposed-not-waited-for", ["I2", "I5"], [
            new(
                LeaderCore,
                "Assignment.Isr.Contains(broker) || (Proposed?.Contains(broker) ?? false);",
                "Assignment.Isr.Contains(broker);"),
            new(
                LeaderCore,
                "|| (follower.IsCaughtUp(_end, now, terms.LagMaxMs) && IsActive(follower)))",
                ")"),
        ]) { Replicas = Most },

        // A broker that has lost what was not synced leads again for being the last one in sync (KIP-966).
        new("unclean-stop-forgotten", ["I10", "I1", "I2", "lost-write", "T1"], [
            new(
                "engine/Node/Controller/Brokers/BrokerRegistration.cs",
                "&& request.PreviousBrokerEpoch >= 0",
                ""),
            new(
                "engine/Node/Controller/Brokers/BrokerRegistration.cs",
                "request.PreviousBrokerEpoch == sessions.Of(known).Follows",
                "request.PreviousBrokerEpoch >= -1"),
        ]) { Replicas = Most },

        // The machine runs on, so a killed broker seems to have lost nothing, whatever became of its volume.
        new("detached-volume-trusted", ["I10", "I1", "I2", "lost-write"], [
            new(
                "engine/Node/Metadata/IncarnationFile.cs",
                "var isSame = cache == shard.BootId",
                "var isSame = cache.StartsWith(shard.BootId, StringComparison.Ordinal)"),
        ]) { Replicas = Most },

        // The volume is still mounted, so a killed broker seems to have lost nothing, though somebody has put
        // an older copy of its log directory there.
        new("restored-copy-trusted", ["I10", "I1", "I2", "lost-write"], [
            new(
                "engine/Node/Metadata/IncarnationFile.cs",
                "{await disk.FilesId()}",
                "{(await disk.FilesId()).Length}"),
        ]) { Replicas = Most },

        // A log that ends before its last process had written is believed, for all else is as it was.
        new("shorter-log-trusted", ["I1", "I2", "lost-write"], [
            new(
                "engine/Node/Replication/Partition.cs",
                "LacksRecords = log.LacksRecords || _end.Before > log.EndOffset.Value;",
                "LacksRecords = _end.Before < -1;"),
        ]) { Replicas = Most },

        // An ISR change that is asked for again names a follower in the life that it has now, not in the one
        // that the leader saw catch up (KIP-903).
        new("isr-change-with-newer-epochs", ["I1", "I2", "I5", "lost-write"], [
            new(
                "engine/Node/Followers/IsrReports.cs",
                ".. proposal.Isr.Select(static one =>",
                ".. proposal.Isr.Select(one =>"),
            new(
                "engine/Node/Followers/IsrReports.cs",
                "BrokerEpoch = one.Epoch,",
                "BrokerEpoch = EpochOf(one.Broker),"),
        ]) { Replicas = Most },

        // A replica that is to be taken away is in sync, and begins anew when it is wanted again.
        new("leaving-replica-counted", ["I2", "I14", "lost-write"], [
            new(
                "engine/Node/Placement/PartitionLifecycle.cs",
                "partition.Log.IsOffline || !isOurs",
                "partition.Log.IsOffline"),
        ]) { Replicas = Most },

        // A follower believes what is committed before it has cut what the leader does not have
        // (KAFKA-14704).
        new("committed-before-cut", ["I12"], [
            new(
                FollowedPartition,
                "if (answer.DivergingEpoch.EndOffset >= 0)",
                "partition.OnLeaderHighWatermark(new Offset(answer.HighWatermark));\n"
                    + "        if (answer.DivergingEpoch.EndOffset >= 0)"),
        ]) { Replicas = Most },

        // A log is cut below its recovery point before that is lowered (KAFKA-10101).
        new("recovery-point-above-cut", ["S14"], [
            new(
                "engine/Log/Deleting/LogTruncation.cs",
                "if (points.Of(log.Partition) <= target)",
                "if (points.Of(log.Partition) <= target || target > Offset.Zero)"),
        ]) { Replicas = Most },

        // Who waits for an acknowledgement gets it when the lead is lost (Redpanda #3003).
        new("acknowledged-when-deposed", ["lost-write", "S1", "T1", "inconsistent-offsets"], [
            new(
                "engine/Node/Replication/PartitionWaits.cs",
                "_committed.Fail(error);",
                "_committed.Fail(error == ErrorCode.NotLeaderOrFollower ? ErrorCode.None : error);"),
        ]) { Replicas = Most },

        // Each broker deletes tombstones in its own time, whatever others still have.
        new("tombstones-without-others", ["compacted-value", "P4", "deleted-key"], [
            new(LeaderCore, "own = Offset.Min(own, follower.CompactedEnd);", "_ = follower;"),
        ]) { Replicas = Most },

        // A replica that begins behind deleted records does not learn who has sent them, and appends what is
        // repeated when it leads. Kafka's does that.
        new("producers-left-behind", ["duplicate"], [
            new(
                FollowedPartition,
                "ResetLogTo(leader.Start, leader.Producers)",
                "ResetLogTo(leader.Start, new ProducerStates())"),
        ]) { Replicas = Most },

        // A log agrees with the leader's when that has as many records, of whatever epochs (KIP-279).
        new("end-without-epoch", ["I5", "L5", "I1", "V3"], [
            new(
                "engine/Node/Requests/Fetching/FetchReading.cs",
                "if (end.Epoch.Value < lastFetched || end.Start.Value < part.Spec.FetchOffset)",
                "if (end.Start.Value < part.Spec.FetchOffset)"),
        ]) { Replicas = Most },

        // Who caught up, and has lost that with its power since, comes into the ISR all the same (KIP-903).
        new("earlier-life-in-sync", ["I2", "lost-write"], [
            new(
                "engine/Node/Controller/Partitions/PartitionAlteration.cs",
                "member.BrokerEpoch == broker.Epoch);",
                "member.BrokerEpoch <= broker.Epoch);"),
        ]) { Replicas = Most },

        // Retention deletes what is not committed yet (KAFKA-5634).
        new("retention-above-committed", ["L6", "R1", "I2", "L9"], [
            new(
                "engine/Log/Deleting/LogRetention.cs",
                "HighWatermark = highWatermark,",
                "HighWatermark = new Offset(long.MaxValue),"),
        ]) { Replicas = Most },
    ];
}
