using System.Collections.Generic;

namespace Testbed.Tests.Planted;

/// <summary>
/// The bugs that the simulator must find in replication. Mistakes of Kafka and other systems name the KIP or
/// issue that fixed them.
/// </summary>
internal static class PlantedReplicationBugs
{
    private const string LeaderCore = "engine/Node/Replication/LeaderCore.cs";
    private const string FollowedPartition = "engine/Node/Followers/FollowedPartition.cs";
    private const string Fetcher = "engine/Node/Followers/ReplicaFetcher.cs";
    private const string LongestLog = "engine/Node/Controller/Partitions/LongestLog.cs";
    private const int Most = 5;

    public static IReadOnlyList<PlantedBug> All { get; } =
    [
        // A duplicate registration starts a new broker epoch (KAFKA-16952).
        new("late-registration-counts", ["C4"], [
            new(
                "engine/Node/Controller/Brokers/BrokerRegistration.cs",
                "if (known is not null && known.IncarnationId == request.IncarnationId)",
                "if (known is not null && known.Epoch < 0)"),
        ]) { Replicas = Most },

        // The leader advances the high watermark without waiting for its followers.
        new("followers-not-waited-for", ["I2", "I5"], [
            new(LeaderCore, "committed = Offset.Min(committed, follower.End);", "_ = follower;"),
        ]) { Replicas = Most },

        // A follower lets go of a response's buffer while its log still has to write from it.
        new("fetched-buffer-released-early", ["S1", "S10", "L9"], [
            new(Fetcher, "outcome.Buffer!.Release();", ""),
            new(Fetcher, "var isAllTaken = true;", "var isAllTaken = true; buffer.Release();"),
            new(FollowedPartition, "AppendCopy(batch, buffer)", "AppendCopy(batch)"),
        ]) { Replicas = Most },

        // A follower truncates to its high watermark, not to the offset where the logs diverge (KIP-101).
        new("cut-to-high-watermark", ["I1", "I2", "I3", "I5", "lost-write"], [
            new(
                "engine/Log/Epochs/LeaderEpochs.cs",
                "if (leaderEnd.Start == Offset.None)",
                "if (highWatermark >= Offset.Zero)"),
        ]) { Replicas = Most },

        // The leader waits only for the committed ISR, not for replicas that it has proposed to add
        // (KIP-497).
        new("proposed-not-waited-for", ["I2", "I5"], [
            new(
                LeaderCore,
                "Assignment.Isr.Contains(broker) || (Proposed?.Contains(broker) ?? false);",
                "Assignment.Isr.Contains(broker);"),
            new(
                LeaderCore,
                "|| (follower.IsCaughtUp(_end, now, terms.LagMaxMs) && IsActive(follower)",
                "|| (false"),
        ]) { Replicas = Most },

        // A broker that lost unsynced records leads again because it was the last ISR member (KIP-966).
        new("unclean-stop-forgotten", ["I10"], [
            new(
                "engine/Node/Controller/Brokers/BrokerRegistration.cs",
                "&& request.PreviousBrokerEpoch >= 0",
                ""),
            new(
                "engine/Node/Controller/Brokers/BrokerRegistration.cs",
                "request.PreviousBrokerEpoch == sessions.Of(known).Follows",
                "request.PreviousBrokerEpoch >= -1"),
        ]) { Replicas = Most },

        // After a power cut the controller elects the last leader, although another replica has a longer log.
        new("shorter-log-elected", ["I18"], [
            new(
                LongestLog,
                "var best = ranked.Find(",
                "var best = ranked.Find(it => !isClean && partition.LastKnownElr.Contains(it.Replica)) "
                    + "?? ranked.Find("),
        ]) { Replicas = 3 },

        // The controller elects the best of the replicas that have returned first.
        new("longer-log-not-awaited", ["I18", "C10"], [
            new(LongestLog, " && partition.Replicas.All(HasAnswered)", ""),
        ]) { Replicas = 3 },

        // A broker says that it has synced all topics, so a loss in a power cut is not reported.
        new("loss-not-reported", ["I19"], [
            new(
                "engine/Node/Placement/DurabilityEvidence.cs",
                "UnsyncedTopics = hasAll ? [] : next.Unsynced,",
                "UnsyncedTopics = [],"),
        ]),

        // Each power cut is reported as a loss, even for topics that sync.
        new("synced-topic-reported", ["I19"], [
            new(
                "engine/Node/Placement/DurabilityEvidence.cs",
                "hasAll || stored?.IsOf(files) == true",
                "hasAll"),
        ]),

        // A killed broker assumes that it lost no data because the machine did not reboot, although its
        // volume was detached.
        new("detached-volume-trusted", ["I10", "I1", "I2", "lost-write"], [
            new(
                "engine/Node/Metadata/IncarnationFile.cs",
                "var isSame = cache == shard.BootId",
                "var isSame = cache.StartsWith(shard.BootId, StringComparison.Ordinal)"),
        ]) { Replicas = Most },

        // A killed broker assumes that it lost no data because its volume stayed mounted, although its log
        // directory was replaced with an older copy.
        new("restored-copy-trusted", ["I10", "I1", "I2", "lost-write"], [
            new(
                "engine/Node/Metadata/IncarnationFile.cs",
                "{Shortened(await disk.FilesId())}",
                "{(await disk.FilesId()).Length}"),
        ]) { Replicas = Most },

        // The broker trusts a log that ends below the offset that the previous process had written, because
        // nothing else has changed.
        new("shorter-log-trusted", ["I1", "I2", "lost-write"], [
            new(
                "engine/Node/Replication/Partition.cs",
                "LacksRecords = log.LacksRecords || log.LacksStart || end?.Before > log.EndOffset.Value;",
                "LacksRecords = end?.Before < -1;"),
        ]) { Replicas = Most },

        // A retried ISR change carries the follower's current broker epoch, not the epoch in which the
        // follower caught up (KIP-903).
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

        // A replica that is about to be removed counts as in sync, but starts empty when it is assigned
        // again.
        new("leaving-replica-counted", ["I2", "I14", "lost-write"], [
            new(
                "engine/Node/Placement/PartitionLifecycle.cs",
                "partition.Log.IsOffline || !isOurs",
                "partition.Log.IsOffline"),
        ]) { Replicas = Most },

        // A follower adopts the leader's high watermark before truncating diverging records (KAFKA-14704).
        new("committed-before-cut", ["I12"], [
            new(
                FollowedPartition,
                "if (response.DivergingEpoch.EndOffset >= 0)",
                "partition.OnLeaderHighWatermark(new Offset(response.HighWatermark));\n"
                    + "        if (response.DivergingEpoch.EndOffset >= 0)"),
        ]) { Replicas = Most },

        // A log is truncated below its recovery point before the recovery point is lowered (KAFKA-10101).
        new("recovery-point-above-cut", ["S14"], [
            new(
                "engine/Log/Deleting/LogTruncation.cs",
                "if (!points.MayBeAbove(log.Partition, target))",
                "if (!points.MayBeAbove(log.Partition, target) || target > Offset.Zero)"),
        ]) { Replicas = Most },

        // A leader that loses its leadership acknowledges its pending produce requests (Redpanda #3003).
        new("acknowledged-when-deposed", ["lost-write", "S1", "T1", "inconsistent-offsets"], [
            new(
                "engine/Node/Replication/PartitionWaits.cs",
                "_committed.Fail(error);",
                "_committed.Fail(error == ErrorCode.NotLeaderOrFollower ? ErrorCode.None : error);"),
        ]) { Replicas = Most },

        // Each broker removes tombstones without waiting for the other replicas to compact.
        new("tombstones-without-others", ["compacted-value", "P4", "deleted-key"], [
            new(LeaderCore, "own = Offset.Min(own, follower.CompactedEnd);", "_ = follower;"),
        ]) { Replicas = Most },

        // A replica that starts above deleted records does not get their producer state. As leader it then
        // appends retried batches again. Kafka behaves this way.
        new("producers-left-behind", ["duplicate"], [
            new(
                FollowedPartition,
                "ResetLogTo(leader.Start, leader.Producers)",
                "ResetLogTo(leader.Start, new ProducerStates())"),
        ]) { Replicas = Most },

        // The leader's divergence check compares only offsets and ignores leader epochs (KIP-279).
        new("end-without-epoch", ["I5", "L5", "I1", "V3"], [
            new(
                "engine/Node/Requests/Fetching/FetchReading.cs",
                "if (end.Epoch.Value < lastFetched || end.Start.Value < part.Spec.FetchOffset)",
                "if (end.Start.Value < part.Spec.FetchOffset)"),
        ]) { Replicas = Most },

        // A follower that caught up and then lost those records in a power cut still joins the ISR (KIP-903).
        new("earlier-life-in-sync", ["I2", "lost-write"], [
            new(
                "engine/Node/Controller/Partitions/PartitionAlteration.cs",
                "member.BrokerEpoch == broker.Epoch);",
                "member.BrokerEpoch <= broker.Epoch);"),
        ]) { Replicas = Most },

        // Retention deletes records above the high watermark (KAFKA-5634).
        new("retention-above-committed", ["L6", "R1", "I2", "L9"], [
            new(
                "engine/Log/Deleting/RetentionRule.cs",
                "HighWatermark = committed,",
                "HighWatermark = new Offset(long.MaxValue),"),
        ]) { Replicas = Most },

        // The leader treats an ISR change that the controller has not answered as accepted.
        new("unanswered-isr-change-applied", ["V3"], [
            new(
                "engine/Node/Followers/IsrReports.cs",
                "if (!change.IsCurrent)",
                """
                if (result is null && change.IsCurrent)
                {
                    change.Partition.Lead(change.From with
                    {
                        PartitionEpoch = change.From.PartitionEpoch + 1,
                        Isr = [.. change.Isr.Select(one => one.Broker)],
                    });
                }
                if (!change.IsCurrent)
                """),
        ]) { Replicas = Most },
    ];
}
