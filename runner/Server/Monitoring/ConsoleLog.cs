using System;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Net;
using Testbed.Node.Authorization;
using Testbed.Node.Boot;
using Testbed.Node.Coordinators;
using Testbed.Node.DeadLetters;
using Testbed.Node.Metadata;
using Testbed.Node.Placement;
using Testbed.Node.Quorum;
using Testbed.Node.Registry;
using Testbed.Node.Repairs;
using Testbed.Node.Serving;
using Testbed.Node.Settings;
using Testbed.Node.Shares;
using Testbed.Node.Tiers;

namespace Testbed.Server.Monitoring;

/// <summary>
/// Turns a node's trace events into log entries for operators: warnings with advice, and changes in the
/// cluster.
/// </summary>
internal sealed class ConsoleLog(NodeLog log) : ITraceListener
{
    internal const string MoreFiles =
        "let the broker open more files (ulimit -n, or LimitNOFILE in its systemd unit)";

    private readonly ClusterChangeReporter _news = new();
    private readonly ILogger _cluster = log.CreateLogger("cluster");
    private readonly ILogger _requests = log.CreateLogger("requests");
    private readonly ILogger _events = log.CreateLogger("events");
    private readonly DeadLetterLog _deadLetters = new(log);
    private readonly LineLimit _refusals = new(log.Time, lines: 10, TimeSpan.FromSeconds(10));

    // The reason for the last log directory failure. Partitions that go offline for the same reason get no
    // warning of their own.
    private string? _failure;

    public bool WantsAppends => _events.IsEnabled(LogLevel.Trace);

    public bool WantsTraffic => _requests.IsEnabled(LogLevel.Debug);

    /// <summary>The file that lists denied operations; null for none.</summary>
    public string? DenialsFile { get; set; }

    private SecurityLog Security => field ??= new SecurityLog(log, DenialsFile);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]    // only one branch remains for each type
    public void OnEvent<T>(in T happened)
        where T : struct, ITraceEvent
    {
        if (happened is not (RequestAnswered or RecordsProduced or RecordsFetched or PartitionRefused))
        {
            OnRareEvent(happened);
        }
        else if (WantsTraffic)
        {
            _requests.Say(happened is RequestAnswered ? LogLevel.Debug : LogLevel.Trace, happened);
        }
    }

    public void OnMark(string name)
    {
    }

    private void OnRareEvent<T>(in T happened)
        where T : struct, ITraceEvent
    {
        if (_events.IsEnabled(LogLevel.Debug))
        {
            _events.Say(LogLevel.Debug, happened);
        }
        switch (happened)
        {
            case LoggerChanged it:
                log.SetLevel(it.Logger, it.Level);
                return;
            case LoginRefused or LoginFailed or AccessDenied:
            case SecurityReloaded or CertificateLacksHost:
                Security.OnEvent(happened);
                return;
            case DeadLetterHealthChanged or DeadLettersUncopied or ShareRecordsDropped or ShareNoticeGiven:
                _deadLetters.OnEvent(happened);
                return;
            case RequestRefused it:
                OnRefused(it);
                return;
            case LogDirectoryFailed directory:
                _failure = directory.Reason;
                break;
            default:
                break;
        }
        if (Words(happened) is { } words)
        {
            var (logger, level) = PlaceOf(happened);
            log.CreateLogger(logger).Say(level, happened, words);
        }
        foreach (var line in _news.LinesFor(happened))
        {
            _cluster.Say(LogLevel.Information, happened.Name, line);
        }
    }

    private void OnRefused(RequestRefused it)
    {
        var line = SecurityLog.Printable($"listener {it.Listener} has turned away {it.Host}: {it.Problem}");
        if (_refusals.Admit(line) is { } admitted)
        {
            log.CreateLogger("network").Say(LogLevel.Warning, it.Name, admitted);
        }
    }

    private static (string Logger, LogLevel Level) PlaceOf(ITraceEvent happened) => happened switch
    {
        PartitionsOpening or DiskRoomChanged { IsFull: false } or StoreHealthChanged { Problem: null } =>
            ("storage", LogLevel.Information),
        ControllerAwaited or QuorumOfAnotherCluster or QuorumVoteWithheld or SettingWithoutEffect =>
            ("cluster", LogLevel.Warning),
        DemotionChanged { Demotion: null } => ("cluster", LogLevel.Information),
        DemotionChanged or StalledControllerResigned => ("cluster", LogLevel.Warning),
        NodeIdInUse or StoredVotersDiffer or ClusterIdUnset => ("cluster", LogLevel.Warning),
        DoubtfulAclFound => ("security", LogLevel.Warning),
        AcceptingPaused or SettingLowered => ("network", LogLevel.Warning),
        TransactionTimedOut or CoordinatorFailed => ("coordinator", LogLevel.Warning),
        _ => ("storage", LogLevel.Warning),
    };

    /// <summary>Returns the text for an event; null if the event needs none.</summary>
    private string? Words<T>(T happened)
        where T : struct, ITraceEvent =>
        happened switch
        {
            PartitionsOpening it => $"opening partitions: {it.OpenCount} of {it.PartitionCount}, "
                + $"{it.ExaminedBytes >> 20} MiB of logs examined",
            LogDirectoryFailed directory => $"log directory {directory.Directory} is offline with all its "
                + $"partitions: {directory.Reason}. Clients get KAFKA_STORAGE_ERROR for them. Repair the "
                + $"disk and {directory.Remedy ?? "restart the broker"}.",
            DiskRoomChanged { IsFull: true } it => $"log directory {it.Directory} is full, apart from a "
                + $"reserve of {it.ReserveBytes} bytes (log.dir.reserve.bytes). Producers get "
                + $"KAFKA_STORAGE_ERROR until there is room. {NodeTrouble.MakeRoom}.",
            DiskRoomChanged it => $"log directory {it.Directory} has room, and takes records again.",
            LogWentOffline log when log.Reason == _failure => null,
            RegistryRecordSkipped it => $"the schema registry skips {it.Count} invalid records of "
                + $"{RegistryService.Topic}. The first is at offset {it.Offset}: {it.Problem}",
            DemotionChanged it => it.Words,
            StalledControllerResigned it =>
                $"this controller resigns, because a write has waited {it.WaitMs} ms for its disk.",
            CleaningStopped cleaning => $"{Name(cleaning.Partition)} is not compacted: {cleaning.Reason}.",
            LogWentOffline log => $"{Name(log.Partition)} is offline here: {log.Reason}. Unless other "
                + "brokers have its records, clients get KAFKA_STORAGE_ERROR for it. `testbed health` says "
                + "what to do.",
            DiskOperationFailed disk => $"a disk operation failed in {disk.Directory}: {disk.Reason}. Check "
                + "whether the disk is full, broken or mounted read-only.",
            StoreHealthChanged { Problem: { } problem } it => $"the object store {it.Store} fails: "
                + $"{problem}. Until it works, old records may be unreadable, and the disks fill.",
            StoreHealthChanged it => $"the object store {it.Store} works again.",
            StoreConflictFound it when TierTroubles.OfConflict(it.Store, it.Differs) is var conflict =>
                $"{conflict.Words}. {conflict.Fix}.",
            SegmentsAbandoned it => $"{Name(it.Partition)} gives up its uploaded offsets {it.From} to "
                + $"{it.End - 1}, because this leader lacks them after an unclean election. Their objects "
                + "stay in the store until retention.ms has passed.",
            RemoteRecordsLost it => $"{Name(it.Partition)} goes on without its offsets {it.From} to "
                + $"{it.End - 1}. The store has lost them, or they were deleted after the disks were copied.",
            AcceptingPaused port => $"no new connections on port {port.Port} for a moment: {port.Reason}. If "
                + $"this goes on, {MoreFiles} or reduce the number of client connections.",
            DescriptorsAwaited disk => $"{disk.Directory} waits for a file descriptor: the broker has "
                + $"reached its limit of open files and connections. If this goes on, {MoreFiles}.",
            LogOpened { LacksRecords: true } log => $"{Name(log.Partition)} has lost records that it had "
                + $"synced, and is copied again from offset {log.EndOffset} on. Unless you have restored "
                + "older files, check the disk."
                + (log.KeptIn is { } damaged ? $" The damaged bytes were moved to {damaged}." : ""),
            LogOpened { KeptIn: { } kept } log => $"{Name(log.Partition)} had an invalid batch before valid "
                + $"ones, as after a power failure. Offset {log.EndOffset} is next, and the "
                + $"{log.DroppedBytes} bytes from there on were moved to {kept}. If the power has not "
                + "failed, keep that file and check the disk.",
            LogOpened { DroppedBytes: > 0 } log => $"{Name(log.Partition)} ended in {log.DroppedBytes} bytes "
                + $"that were not completely written; they were truncated, and offset {log.EndOffset} is "
                + "next. That is usual after a crash. `testbed health` tells if records may be lost.",
            StrayPartition stray => $"{stray.LogDirectory}/{stray.Directory} was set aside, because the "
                + "metadata has no such replica here. That is usual if the topic was deleted or reassigned "
                + "while this broker was down. Otherwise keep it, and check the controllers' directories.",
            ReplicaMoveFailed move => $"{Name(move.Partition)} could not be moved to log directory "
                + $"{move.LogDirectory}: {move.Reason}.",
            _ => DamageWords(happened) ?? ClusterWords(happened),
        };

    private static string? DamageWords<T>(T happened)
        where T : struct, ITraceEvent =>
        happened switch
        {
            LogRepaired it => $"{Name(it.Partition)} is repaired: {it.Bytes} bytes at byte {it.Position} of "
                + $"{it.File} are from another replica. Check the disk.",
            ReplicaSetAside it => $"{Name(it.Partition)} begins anew here, and its old files are in "
                + $"{it.LogDirectory}/{it.Directory}. Check the disk.",
            DamageHealed it => $"{it.Words}. Check the disk.",
            ReplicasDiffer it => $"{it.Words}. `testbed health` says what to do.",
            QuorumLogSetAside it =>
                $"the metadata log is fetched again from the other controllers: {it.Reason}. "
                + "Until then its old files end in .torn. Check the disk.",
            ReplicaDirectoryMissing it => $"{Name(it.Partition)} has no directory in {it.LogDirectory}, and "
                + "is copied again from another replica. Unless you have removed the directory, check "
                + "the disk.",
            ReplicaLost lost => $"{Name(lost.Partition)} is unusable here, and its files stay in "
                + $"{lost.LogDirectory}/{lost.Directory}. `testbed health` names the cause, and tells "
                + "whether another broker serves the partition.",
            LogDamageFound damage => $"{Name(damage.Partition)} has damaged bytes: {damage.Reason}. Unless "
                + "another replica repairs them, clients get CORRUPT_MESSAGE for them. Check the disk; "
                + "`testbed log verify` lists all damage.",
            LogGapFound gap => $"{Name(gap.Partition)} lacks offsets {gap.Start} to {gap.End - 1}. Unless "
                + "the topic was once compacted, a segment is lost or damaged: run `testbed log verify`.",
            _ => null,
        };

    /// <summary>Like <see cref="Words"/>, for the events that are not about a disk or a socket.</summary>
    private static string? ClusterWords<T>(T happened)
        where T : struct, ITraceEvent =>
        happened switch
        {
            ControllerAwaited { Voters: "" } => "waiting for the controllers that "
                + "controller.quorum.bootstrap.servers names: none of them has reported the voters. If the "
                + "cluster has run before, start a majority of its controllers and delete nothing. Only if "
                + "it has never run, it needs a first voter: stop one controller, give it new directories, "
                + "prepare them with `testbed format --standalone`, and start it again",
            ControllerAwaited it => "waiting for the controllers: a majority must be running. A new cluster "
                + "also needs `testbed format` before their first start, or else all controllers and "
                + $"`testbed start --new-cluster`. Voters: {it.Voters}",
            TransactionTimedOut it => $"the transaction of transactional.id '{it.Id}' is aborted, because it "
                + $"was open for more than {it.TimeoutMs} ms. If its producer is healthy, commit sooner or "
                + "raise its transaction.timeout.ms.",
            ProducersForgotten it => "the broker has so many idempotent producers that it forgets idle ones "
                + $"early, as in {Name(it.Partition)}. Keep producer.id.retry.window.ms ({it.WindowMs}) "
                + "above the delivery.timeout.ms of all clients, or a late retry can be stored twice.",
            CoordinatorFailed it => $"{Name(it.Partition)} cannot be loaded, because {it.Reason}. Its groups "
                + "or transactional ids have no coordinator until another replica leads it.",
            MetadataElsewhere it => $"the metadata log stays in {it.Directory}, where this node has kept it "
                + $"so far. Set metadata.log.dir={it.Directory} instead of {it.Configured}. If topics from "
                + "Kafka are missing, see \"The metadata log is in another directory\" in "
                + "docs/operating/troubleshooting.md.",
            StoreNoticeGiven it => $"the object store {it.Store} {it.Notice}.",
            DoubtfulAclFound it => SecurityLog.Printable(it.Warning),
            SettingLowered it => $"{it.Setting} is lowered to {it.Value}, {it.Reason}.",
            SettingWithoutEffect it => $"topic '{it.Topic}': {it.Setting} is a setting of Kafka that Testbed "
                + "does not have yet; it is kept and does nothing.",
            QuorumOfAnotherCluster quorum => $"this node belongs to cluster {quorum.ClusterId}, but the "
                + "controllers that it contacts belong to another cluster. Check controller.quorum.voters or "
                + "controller.quorum.bootstrap.servers, and log.dirs.",
            QuorumVoteWithheld vote => $"controller {vote.Candidate} asked for a vote and did not get one. "
                + "This controller started with an empty disk, so it cannot tell whether the candidate has "
                + "all committed metadata. Start all other controllers. If some are permanently lost and no "
                + "leader is elected, follow \"A controller has lost its disk\" in "
                + "docs/operating/troubleshooting.md.",
            NodeIdInUse it => $"waiting, because another process may still run as node {it.Node}. If that "
                + "process has died, this one takes its place within broker.session.timeout.ms. Otherwise "
                + "stop one of the two, or give this one another node.id and empty directories.",
            StoredVotersDiffer it => "this node contacts no controller, because its metadata log has the "
                + $"voters {it.Stored}, but its settings name {it.Named}. If its disks are restored or "
                + "cloned, stop it and run `testbed relocate`; see docs/operating/backups.md. "
                + "Otherwise start the controllers, and name them in controller.quorum.bootstrap.servers or "
                + "controller.quorum.voters.",
            ClusterIdUnset it => "after the loss of its disks, this node could not rejoin the cluster by "
                + $"itself. Add cluster.id={it.ClusterId} to its settings.",
            _ => null,
        };

    private static string Name(TopicPartition partition) =>
        $"partition {partition.Partition} of '{partition.Topic}'";
}
