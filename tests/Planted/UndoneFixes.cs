using System.Collections.Generic;

namespace Testbed.Tests.Planted;

/// <summary>
/// Bugs that sweeps have found. Each edit undoes the fix, and the witness is the plan of the finding.
/// </summary>
internal static class UndoneFixes
{
    public static IReadOnlyList<PlantedBug> All => [.. OfEngine, .. FalseAlarms];

    private static IReadOnlyList<PlantedBug> OfEngine =>
    [
        // The delete horizon of a tombstone starts before compaction has removed the values of its key.
        new("delete-horizon-above-the-key-map", ["P4"], [
            new("engine/Log/Cleaning/BatchFilter.cs", " && batch.LastOffset < map.MappedEnd.Value", ""),
        ]),

        // A follower joins the ISR by the offset of an old fetch, while the high watermark stands still.
        new("silent-follower-joins", ["I15"], [
            new(
                "engine/Node/Replication/LeaderCore.cs",
                "follower.IsFetchingOutside(now, lagMaxMs)",
                "follower.End != Offset.None"),
        ]) { Replicas = 3 },

        // A leader without a controller and without followers goes on taking records.
        new("cut-off-leader-acknowledges", ["I15"], [
            new("engine/Node/Replication/PeerSilence.cs", "return true;", "return false;"),
        ]) { Replicas = 3 },

        // DeleteRecords does not wait for an eligible replica that is down.
        new("deletion-without-the-eligible", ["R2"], [
            new("engine/Node/Replication/LeaderCore.cs", "isOfAll || IsMember", "IsMember"),
        ]) { Replicas = 3 },

        // The loser of a race in the registry retries at once while the winner's batch is uncommitted.
        new("lost-race-retried-in-a-spin", ["busy-loop"], [
            new("engine/Node/Registry/RegistryService.cs", "race.NextMs()", "RacePauseMsMax"),
        ]),

        // The correlation id of a connection overflows instead of wrapping.
        new("correlation-id-overflow", ["no-exception"], [
            new(
                "engine/Client/Connections/BrokerChannel.cs",
                "unchecked(_nextCorrelationId + 1)",
                "(_nextCorrelationId + 1)"),
            new("engine/Node/Quorum/Network/PeerConnection.cs", "unchecked(_asked + 1)", "(_asked + 1)"),
        ]),

        // A follower without a fetch session always lists the same partitions first.
        new("follower-without-a-session-starves", ["V4"], [
            new("engine/Node/Followers/ReplicaFetcher.cs", "part.ServedAt = node.Shard.Now;", ""),
        ]),

        // A leader adopts the ISR of a response that has ended a reassignment, and so has another epoch.
        new("reassigned-in-the-answer", ["I5"], [
            new(
                "engine/Node/Followers/IsrReports.cs",
                "result.LeaderEpoch != change.From.LeaderEpoch.Value",
                "false"),
        ]),

        // The leader accepts a batch that no segment can hold.
        new("batch-above-segment-bytes-accepted", ["settings"], [
            new("engine/Node/Requests/Producing/BatchAppender.cs", "sizeBytes > limit", "sizeBytes < 0"),
        ]),

        // A procedure plans from the replicas of a move that has just ended, and so raises their number.
        new("plan-from-an-ended-move", ["V9"], [
            new(
                "engine/Maintenance/Procedures/ReplicaSpreader.cs",
                "targets, ClusterQueries.ChangeTimeoutMs, mayChangeFactor: false",
                "targets, ClusterQueries.ChangeTimeoutMs"),
        ]),

        // A clone's broker fetches metadata from its own controller, but registers with the original.
        new("clone-registers-with-its-original", ["K18"], [
            new(
                "engine/Node/Metadata/ControllerLink.cs",
                "|| _quorum.Avoids(Target, endpoint.Address)",
                ""),
        ]),

        // In a clone, a broker that was unregistered registers at once, and fetches from the original.
        new("unregistered-broker-of-a-clone", ["K18"], [
            new(
                "engine/Node/Controller/Brokers/BrokerRegistration.cs",
                "image.PartitionsOn(new NodeId(request.BrokerId)).Count > 0;",
                "false;"),
        ]),

        // A broker writes its next mark into a store that has just gone back in time, and notices nothing.
        new("new-mark-hides-an-outdated-store", ["V8"], [
            new("engine/Node/Tiers/MarkFolder.cs", "!_listed.Contains(previous) &&", "previous is null &&"),
        ]),

        // A clone's broker catches up with its own controller, and reads the original's address in that log.
        new("clone-learns-the-address-of-its-original", ["K18"], [
            new(
                "engine/Node/Quorum/Network/QuorumPeers.cs",
                "it.Epoch == epoch ? it.Address",
                "it.Epoch.Value < 0 ? it.Address"),
        ]),

        // A new replica counts as one that has lost records, because a deleted topic had the same name.
        new("recovery-point-of-a-deleted-topic", ["needless-repair"], [
            new("engine/Node/Placement/PartitionOpener.cs", "savedEnd > Offset.Zero &&", "false &&"),
        ]),
    ];

    /// <summary>Bugs of the simulator, with which it blames a correct broker.</summary>
    private static IReadOnlyList<PlantedBug> FalseAlarms =>
    [
        // Health truly says that an upload waits for a lost follower, and the oracle calls that invented.
        new("upload-awaits-a-lost-follower", ["V8"], [
            new("sim/Runs/Maintenance/HealthIsTrue.cs", " && !IsOfWaitingUploads(it, waiting)", ""),
        ]),

        // A full disk leaves out a segment's indexes, and the oracle blames their repair after a move.
        new("moved-without-indexes", ["needless-repair"], [
            new("sim/Oracles/Audit/RepairsHaveCauses.cs", "_leftOutIndexes.Add(node);", ""),
        ]),

        // The oracle expects heartbeats to report a full metadata directory, which has no replicas.
        new("full-metadata-disk-expected", ["disk-reserve"], [
            new("sim/Strict/ReservesHold.cs", "!disk.HasOnlyMetadata", "true"),
        ]),

        // The audit misses the compacted batches of a transaction whose abort marker was truncated.
        new("abort-marker-cut-after-compaction", ["producer-state"], [
            new("sim/Oracles/Audit/ProducersAreOfLog.cs", " && !IsReopened(state, implied)", ""),
        ]),

        // A member reports an assignment that arrives after its group was deleted.
        new("assignment-from-a-deleted-group", ["G2"], [
            new(
                "sim/Workloads/GroupMemberProgram.cs",
                "_group.IsOfDeletedGroup(_consumer.MemberId, _consumer.Generation)",
                "false"),
        ]),

        // A reader rejects a committed record that a restarted replica serves below its marker.
        new("commit-marker-above-a-restarted-high-watermark", ["T11"], [
            new(
                "sim/Workloads/Transactions/CommittedReaderProgram.cs",
                " when !expected.Transactions.IsCommittedByRebuild(partition, record.Offset)",
                ""),
        ]),

        // A restarted client reuses its old topic, because a lagging broker did not know the topic.
        new("topic-left-behind-and-not-known", ["unsent-read"], [
            new(
                "sim/Workloads/TopicLifecycleProgram.cs",
                "plan.PartitionsAtFirst }))",
                "plan.PartitionsAtFirst }) && false)"),
        ]),

        // A half-open connection outlasts the end of all faults.
        new("connection-forgotten-at-the-end", ["V2"], [
            new(
                "sim/World/Network/SimNetwork.cs",
                "(node.Shard?.Network as ShardNetwork)?.BreakForgotten();",
                ""),
        ]),

        // A producer expects a prompt response on a connection whose broker has lost power.
        new("power-cut-as-everything-heals", ["V2"], [
            new("sim/Workloads/ProducerProgram.cs", "_client.Expected.HasHalfOpen(_client.Node)", "false"),
        ]),

        // The model of the registry cannot read a batch that the broker has compressed.
        new("schemas-that-the-broker-compresses", ["schema-order"], [
            new(
                "sim/Oracles/Audit/DiskBatch.cs",
                "Read() => ReaderOf(Load());",
                "Read() => new(Load().Body, header.RecordsCount);"),
        ]),

        // The oracle overlooks DeleteGroups while share.version is 0.
        new("share-group-deleted-at-version-0", ["share-state"], [
            new(
                "sim/Oracles/Sharing/ShareStateCauses.cs",
                "_open.Add((broker, exchange, request));",
                "if (broker.Image.FeatureLevel(\"share.version\") > 0) _open.Add((broker, exchange, "
                    + "request));"),
        ]),

        // The oracle expects a session's timer at the response, which the handler may send first.
        new("share-timer-set-after-the-response", ["share-member"], [
            new(
                "sim/Oracles/Sharing/ShareGroupChecks.cs",
                "_renewed.Add((broker, live));",
                "broker.Require(Promise, live.WokenBy <= live.Members.NextDeadline, \"no timer\");"),
        ]),

        // After damage elsewhere, nothing explains why a share coordinator prunes its log.
        new("share-state-pruned-after-damage", ["R1"], [
            new(
                "sim/Oracles/Sharing/ShareOracles.cs",
                "_oracles.Audit!.Starts.Allow(moved.Partition, moved.HighWatermark);",
                ""),
        ]),

        // A fetch counts as overslept between the coordinator's response and the wake that follows it.
        new("share-fetch-ends-before-its-wake", ["share-response"], [
            new(
                "engine/Node/ShareLeaders/SharePartition.cs",
                " && !_isWakeOwed",
                " && (!_isWakeOwed || !Fetches.IsWakePosted)"),
        ]),

        // A move to another log directory raises the last stable offset, but wakes no waiting fetch.
        new("moved-log-wakes-no-reader", ["E3"], [
            new("engine/Node/Replication/Partition.cs", "Waits.OnLogSwitched();", ""),
        ]),

        // A leader that is cut off may not miss an object, although its successor has deleted it.
        new("object-deleted-by-a-later-leader", ["E1"], [
            new("sim/Strict/Causes/StoreNeeds.cs", "&& (HasLaterLeader(", "&& (false && HasLaterLeader("),
        ]),

        // A leader must accept DeleteRecords, although it has found its successor in the store.
        new("deletion-at-a-deposed-tier-leader", ["C11"], [
            new("sim/Strict/Causes/StoreNeeds.cs", "it.Manifests.IsDeposed", "false"),
        ]),

        // A replica has moved to the disk that fails, and the controller judges it by its former disk.
        new("moved-replica-judged-by-its-former-disk", ["I19"], [
            new("engine/Node/Placement/PartitionLifecycle.cs", "partition.OnLossSuspected();", ""),
        ]),

        // A leader with a hung disk keeps its partition, because the other replicas are cordoned.
        new("hung-leader-stays-beside-cordons", ["V11"], [
            new(
                "engine/Node/Controller/Partitions/UnfitLeaders.cs",
                "problem == Cordoned",
                "problem == \"\""),
        ]),

        // A damaged segment whose indexes cannot be rebuilt is never opened, and so never repaired.
        new("unopenable-segment-stays-damaged", ["V12"], [
            new("engine/Log/Repairing/SegmentRepair.cs", "await RepairUnloaded(sources)", "isGone"),
        ]),

        // A backup that is repeated on a silent cluster stops the remaining node, fails, and starts none.
        new("repeated-backup-leaves-nodes-down", ["V10"], [
            new("engine/Maintenance/Procedures/Procedures.cs", "await _run.Commands.StartOwed();", ""),
        ]),

        // A restore that is repeated after a power cut does not write the first records of the metadata log.
        new("repeated-restore-lacks-metadata", ["V14"], [
            new("engine/Node/Boot/NodeFormat.cs", "one.Names.Contains(RestoringName)", "false"),
        ]),

        // A broker that has failed to save its epoch is refused as an older copy of itself.
        new("unsaved-epoch-looks-older", ["V1", "V6"], [
            new("engine/Node/Metadata/BrokerMembership.cs", "registeredEpoch < CopiedEnd", "CopiedEnd < 0"),
        ]),

        // A controller sets its metadata log aside after one failed read.
        new("metadata-log-given-up-after-one-read", ["S1"], [
            new(
                "engine/Node/Quorum/QuorumOpening.cs",
                "opening._isDamaged && !logDir.IsOffline",
                "opening._isDamaged && logDir.IsOffline"),
        ]),

        // A failed start passes for that of a running node, because the quorum still lists the stopped one.
        new("failed-start-taken-for-done", ["V10"], [
            new(
                "engine/Maintenance/Procedures/NodeCommands.cs",
                "isListed is null || !await isListed()",
                "isListed is null"),
        ]),

        // Two writers of dead letters displace each other's download for ever.
        new("dead-letter-download-displaced", ["share-end"], [
            new("engine/Node/DeadLetters/DeadLetterWriter.cs", "job.Download = source.Download;", ""),
        ]),

        // A controller may not take the snapshot that replaces records which it has failed to read.
        new("snapshot-after-a-failed-read", ["too-early"], [
            new("sim/Strict/Limits/SnapshotsKeepPace.cs", " + _failedReads.GetValueOrDefault(node))", ")"),
        ]),

        // A leader must count the fetch of a restarted voter, although that fetch still waits for a probe.
        new("fetch-counted-before-the-probe", ["K16"], [
            new(
                "sim/Strict/Quorum/QuorumKeepsTime.cs",
                "ReachedByMajority(machine, _countedAt)",
                "ReachedByMajority(machine, _fetchedAt)"),
        ]),

        // A leader must count the first fetch of a new voter at once, because it has served it as observer.
        new("new-voter-counted-before-the-probe", ["K16"], [
            new("sim/Strict/Quorum/QuorumKeepsTime.cs", "_ofObservers.Add(call.Exchange);", ""),
            new("sim/Strict/Quorum/QuorumKeepsTime.cs", " || hasAwaitedProbe", ""),
        ]),

        // A healthy disk is blamed, although the metadata still assigns the moved replica to the dead one.
        new("unreported-move-from-a-dead-disk", ["E1"], [
            new("sim/Strict/Causes/ErrorsHaveCauses.cs", ", .. AssignedDisks(call.Server, replica)", ""),
        ]),

        // After a power cut, a full disk refuses the copy of a torn tail, and the log stays offline.
        new("torn-tail-on-a-full-disk", ["E4"], [
            new("engine/Log/Recovery/LogTail.cs", "SpaceUse.StateCompaction", "SpaceUse.Records"),
        ]),

        // Two brokers wait for a third once more, and the first request for share state times out.
        new("share-topic-waits-for-brokers", ["E3"], [
            new("engine/Node/Coordinators/CoordinatorTopic.cs", " || !spec.WaitsForBrokers", ""),
        ]),

        // The throttled cleaner goes on with a log that has gone offline, and the other logs wait.
        new("cleaner-busy-with-an-offline-log", ["upkeep"], [
            new("engine/Log/PartitionLog.cs", "Compaction.Stop();", ""),
        ]),

        // A power cut takes the marker of an aborted transaction whose batches compaction has removed.
        new("marker-lost-in-a-crash", ["producer-state"], [
            new("sim/Oracles/Audit/LogAudit.cs", "log.EndOffset < past.AppendedEnd", "past is null"),
        ]),

        // Restored files have no modification time, so retention deletes them at once.
        new("restored-files-without-a-time", ["R1"], [
            new(
                "sim/World/Disk/SimDisk.cs",
                "Tree.Replace(directory, copy, _world.Now, _node.WallMs);",
                "Tree.Replace(directory, copy, _world.Now, 0);"),
        ]),

        // A stalled disk keeps its partitions, because another broker is slightly slow.
        new("stalled-disk-beside-a-slight-delay", ["V11"], [
            new(
                "engine/Node/Controller/Brokers/SickBrokers.cs",
                "isAlone ? SlownessLevel.Slow : SlownessLevel.Slight",
                "SlownessLevel.Slight"),
            new("engine/Node/Controller/Brokers/SickBrokers.cs", "Ratio = 5;", "Ratio = 1_000_000;"),
        ]),

        // A write that has timed out without a quorum brings the note of a finished procedure back.
        new("late-write-revives-a-note", ["V10"], [
            new("engine/Maintenance/Stops/ClusterClaim.cs", "store.OnEnded(_own.Owner);", ""),
        ]),

        // A new node gets no replicas, because it is a voter before its broker has registered.
        new("voter-before-its-broker", ["V10"], [
            new("engine/Maintenance/Procedures/AddProcedure.cs", "it => !it.IsBroker(node)", "it => false"),
        ]),

        // A restore of a cluster that is down leaves the note of its interrupted run.
        new("restore-leaves-its-note", ["V10"], [
            new("engine/Maintenance/Procedures/BackupProcedure.cs", " or RestoreName or ", " or "),
        ]),

        // A response is on its way while a detached volume loses the unsynced record.
        new("response-beside-a-detached-volume", ["S1"], [
            new("sim/World/Disk/SimDisk.cs", "CacheLossCount++;", ""),
        ]),

        // A voter's later fetch waits for a probe, so that the leader resigns later.
        new("later-fetch-awaits-a-probe", ["K16"], [
            new("sim/Strict/Quorum/QuorumKeepsTime.cs", " || hasAwaitedProbe", ""),
        ]),

        // A controller asks for the removal that an operator has just made.
        new("voter-change-asked-twice", ["E1"], [
            new("sim/Strict/Causes/ErrorCauses.cs", "when IsMade(call)", "when IsMade(call) && false"),
        ]),

        // A broker returns from a power cut at once, and its old session ends after the fault's window.
        new("fenced-long-after-a-power-cut", ["E4"], [
            new("sim/Strict/Causes/Disturbances.cs", "_silentlyDead.Add(registered);", ""),
        ]),

        // An election interrupts the scrub of the only other copy, and the procedure takes that for damage.
        new("election-stops-a-replacement", ["V10"], [
            new("engine/Maintenance/Procedures/HarmGate.cs", "doubted.Select", "doubted.Take(0).Select"),
        ]),
    ];
}
