using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Opens and recovers a partition's log. If the settings require syncing, data that a killed process left in
/// the page cache is synced before it can be read. Recovery is idempotent, even if a crash interrupts it.
/// </summary>
/// <remarks>
/// A killed process may leave unsynced data, so recovery syncs the last segment's directory entry before the
/// log serves. It also syncs the contents if durability=fsync, flush.messages or flush.ms applies, or if a
/// truncation may have been interrupted.
/// </remarks>
internal static class LogOpener
{
    /// <summary>
    /// Opens the log in <paramref name="directory"/>, which must exist. An empty directory gives an empty
    /// log. If the files are corrupt or unreadable, returns an offline log with the reason.
    /// </summary>
    public static async EngineTask<PartitionLog> Open(
        IShard shard,
        LogDirectory logDir,
        string directory,
        TopicPartition partition,
        LogSettings settings,
        LogOpening opening)
    {
        var cleanedEnd = logDir.CleanerOffsets.Of(partition);
        var contents = new LogContents(
            shard, logDir.Disk, directory, at => settings.IsCompacted || at <= cleanedEnd);
        var problem = logDir.OfflineReason ?? await contents.Read();
        var isAdopted = opening.NeedsGapMarker && !contents.Has(GapMarker.FileName);
        opening = isAdopted ? AfterKafka(opening) : opening;
        var recovery = New(isClean: opening.IsClean);
        if (problem is null)
        {
            problem = await recovery.Run(opening.IsClean ? new Offset(long.MaxValue) : opening.RecoveryPoint);
            var mayTryAgain = !recovery.IsContradicted && !recovery.State.HasSyncFailed;
            if (problem is not null && opening.IsClean && mayTryAgain)
            {
                shard.Trace.Mark("clean-stop-not-believed");
                recovery.Store.CloseAll();
                opening = opening with { IsClean = false };
                recovery = New(isClean: false);
                problem = await recovery.Run(opening.RecoveryPoint);
            }
        }
        var isSound = problem is null || recovery.IsShort || recovery.IsContradicted;
        var knownEnd = Offset.Max(opening.RecoveryPoint, recovery.IsShort ? opening.SyncedEnd : Offset.Zero);
        if (isSound && opening.MayLackRecords && recovery.State.EndOffset < knownEnd)
        {
            shard.Trace.Mark("older-copy-opened");
            recovery.Store.CloseAll();
            opening = opening with { IsClean = false, RecoveryPoint = Offset.Zero, SyncedEnd = Offset.Zero };
            recovery = New(isClean: false);
            recovery.State.LacksRecords = true;
            problem = await logDir.RecoveryPoints.Save(partition, Offset.Zero)
                ? await recovery.Run(Offset.Zero)
                : $"{logDir.Disk.Name} cannot be written";
        }
        var isDamaged = contents.HasLostSegment
            || (problem is not null && recovery.Store.HasActive && !recovery.IsHindered);
        problem ??= await new RecoveryEnd(recovery.Store, recovery.State, settings).Run(opening);
        if (problem is not null && recovery.State.HasSyncFailed)
        {
            logDir.Fail(problem);
        }
        if (problem is null && isAdopted && !logDir.IsOffline)
        {
            await GapMarker.Adopt(recovery.Store, recovery.State.EndOffset);
        }
        // The log directory may have failed during the recovery.
        recovery.State.OfflineReason = problem ?? logDir.OfflineReason;
        var log = new PartitionLog(shard, recovery.Store, recovery.State)
        {
            IsDamaged = isDamaged && !logDir.IsOffline,
            KeptStart = opening.KeptStart,
        };
        log.Dropped.Files = contents.Dropped;
        CheckStart(shard.Trace, log, isAdopted ? null : opening.KeptStart?.Before, opening.StartOffset);
        TraceOpened(shard.Trace, log, recovery.State);
        return log;

        LogRecovery New(bool isClean)
        {
            var store = new LogStore(shard, partition, logDir, directory, settings);
            return new LogRecovery(shard, store, contents, settings, opening, isClean);
        }
    }

    /// <summary>
    /// Creates an offline log without reading any file, for a partition whose directory the caller has found
    /// unusable.
    /// </summary>
    public static PartitionLog Offline(
        IShard shard,
        LogDirectory logDir,
        string directory,
        TopicPartition partition,
        LogSettings settings,
        string reason)
    {
        var state = new LogState(Offset.Zero) { OfflineReason = reason };
        var store = new LogStore(shard, partition, logDir, directory, settings);
        var log = new PartitionLog(shard, store, state);
        TraceOpened(shard.Trace, log, state);
        return log;
    }

    /// <summary>Takes the log's present start for the right one.</summary>
    public static void AcceptStart(PartitionLog log)
    {
        log.LacksStart = false;
        log.KeptStart?.Allow(log.Store.HasActive ? log.Store.Segments[0].BaseOffset : Offset.Zero);
    }

    private static void CheckStart(ITrace trace, PartitionLog log, Offset? allowed, Offset deletedEnd)
    {
        if (log.IsOffline)
        {
            return;
        }
        if (allowed is { } kept && log.Store.HasActive
            && Offset.Max(kept, deletedEnd) is var expected && expected < log.Store.Segments[0].BaseOffset)
        {
            log.LacksStart = true;
            trace.EmitIfListening(new LogGapFound(log.Partition, expected, log.Store.Segments[0].BaseOffset));
            trace.Mark("first-segment-lost");
            return;
        }
        AcceptStart(log);
    }

    private static void TraceOpened(ITrace trace, PartitionLog log, LogState state)
    {
        if (!trace.IsListening)
        {
            return;
        }
        if (log.OfflineReason is { } reason)
        {
            trace.Emit(new LogWentOffline(log.Partition, reason));
        }
        else
        {
            trace.Emit(new LogOpened(log.Partition, log.StartOffset, log.EndOffset, state.DroppedBytes)
            {
                KeptIn = state.KeptIn,
                LacksRecords = state.LacksRecords,
            });
        }
    }

    /// <summary>Kafka may have compacted or truncated the log.</summary>
    private static LogOpening AfterKafka(LogOpening opening) =>
        opening with { GapsEnd = new Offset(long.MaxValue), SyncedEnd = Offset.Zero };
}
