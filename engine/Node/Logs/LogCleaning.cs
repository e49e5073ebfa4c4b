using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Node.Settings;

namespace Testbed.Node.Logs;

/// <summary>
/// The log cleaner. Compacts the node's logs one at a time, dirtiest first, until none is due. A log whose
/// compaction fails is skipped until the next run. A damaged or uncleanable log is skipped until it is
/// repaired, or the node restarts.
/// </summary>
internal sealed class LogCleaning(NodeContext node)
{
    private const double MaxBytesPerSecond = 1e15;

    // Not names, which new replicas may reuse.
    private readonly List<(Partition Partition, int RepairCount)> _uncleanable = [];
    private readonly SortedSet<TopicPartition> _failedEarly = [];    // since the last periodic run
    private readonly AsyncLock _turn = new(node.Shard);
    private PartitionLog? _running;
    private int _repairCount;    // of the running log, when its compaction began
    private bool _isStopped;

    private bool IsOn => !_isStopped && node.Values.InForce.Get(Setting.Log.CleanerThreads) > 0;

    private bool IsPaused => node.Self.IsCompactionPaused;

    /// <summary>Asks the running compaction to stop and prevents new ones.</summary>
    public void Stop()
    {
        _isStopped = true;
        _running?.Compaction.Stop();
    }

    public async EngineTask Run()
    {
        if (!_turn.TryTake())
        {
            await _turn.Take();
        }
        _uncleanable.RemoveAll(
            it => it.Partition.IsRemoved || node.Repairs.RepairCount(it.Partition.Id) > it.RepairCount);
        _failedEarly.Clear();
        var passedOver =
            new SortedSet<TopicPartition>(_uncleanable.ConvertAll(static it => it.Partition.Name));
        while (IsOn && await FindDirtiest(passedOver) is var (partition, range))
        {
            var outcome = await Begin(partition, range);
            OnEnded(partition);
            Report(partition, outcome);
            if (outcome.Status != CleanStatus.Cleaned)
            {
                passedOver.Add(partition.Name);
            }
        }
        _turn.End();
    }

    /// <summary>
    /// Compacts the logs on full disks, with their active segments. It ends one log before it rolls the next,
    /// because a roll takes space too.
    /// </summary>
    public async EngineTask FreeSpace()
    {
        if (!_turn.TryTake())
        {
            return;
        }
        var early = new EarlyCompaction(node.Shard);
        foreach (var partition in early.Choose(node.Partitions.All))
        {
            if (IsOn && !IsPaused && !_failedEarly.Contains(partition.Name)
                && !_uncleanable.Exists(it => it.Partition == partition)
                && await early.Prepare(partition) is { } range && IsOn && !IsPaused)
            {
                await CompactEarly(partition, range);
            }
        }
        _turn.End();
    }

    private async EngineTask CompactEarly(Partition partition, CleanableRange range)
    {
        node.Shard.Trace.Mark("full-disk-compacted");
        var outcome = await Begin(partition, range);
        OnEnded(partition);
        partition.Log.LogDir.Deletions.DeleteNow();
        if (outcome.Status == CleanStatus.DiskFailed)
        {
            // The log may not be due in a periodic run, so nothing would withdraw a report.
            _failedEarly.Add(partition.Name);
        }
        else
        {
            Report(partition, outcome);
        }
    }

    private EngineTask<CleanOutcome> Begin(Partition partition, CleanableRange range)
    {
        var log = partition.Log;
        (_running, _repairCount) = (log, node.Repairs.RepairCount(partition.Id));
        var compactedByAll = partition.AdvanceCompactedByAll();
        var removableBelow =
            node.WasRestoredWithin(log.Settings.DeleteRetentionMs) ? default : compactedByAll;
        return log.Compaction.Run(range, SettingsOf(log), removableBelow, node.Shard.WallMs);
    }

    private void OnEnded(Partition partition)
    {
        _running = null;
        partition.Resting.Rouse();    // followers must learn how far all replicas have compacted
    }

    private void Report(Partition partition, CleanOutcome outcome)
    {
        if (outcome.Status is CleanStatus.Damaged or CleanStatus.Uncleanable)
        {
            _uncleanable.Add((partition, _repairCount));
        }
        if (outcome.Status == CleanStatus.Damaged)
        {
            partition.Log.LogDir.OnDamageSuspected(partition.Name);
        }
        if (outcome.Status is not (CleanStatus.Stopped or CleanStatus.Overtaken))
        {
            var problem = outcome.Status == CleanStatus.Cleaned ? null : outcome.Reason;
            node.Tasks.Report(partition, ReplicaTask.Compaction, problem);
        }
    }

    private async EngineTask<(Partition Partition, CleanableRange Range)?> FindDirtiest(
        SortedSet<TopicPartition> passedOver)
    {
        (Partition Partition, CleanableRange Range)? found = null;
        foreach (var partition in new List<Partition>(node.Partitions.All))
        {
            if (!partition.Log.Settings.IsCompacted
                || partition.IsRemoved
                || IsPaused
                || node.WasRestoredWithin(partition.Log.Settings.MinCompactionLagMs)
                || passedOver.Contains(partition.Name))
            {
                continue;
            }
            var range = await partition.Log.Compaction.Assess(
                partition.HighWatermark, partition.LastStableOffset, node.Shard.WallMs);
            if (range is { } dirty
                && dirty.IsDue(partition.Log.Settings.MinDirtyPerMillion)
                && (found is null || dirty.IsDirtierThan(found.Value.Range)))
            {
                found = (partition, dirty);
            }
        }
        return found;
    }

    private CleanSettings SettingsOf(PartitionLog log) => new()
    {
        DeleteRetentionMs = log.Settings.DeleteRetentionMs,
        SegmentBytes = log.Settings.SegmentBytes >> node.Shard.Knobs.SegmentHalvings,
        IndexBytes = log.Settings.SegmentIndexBytes,
        IndexIntervalBytes = log.Settings.IndexIntervalBytes,
        DedupeBufferBytes = (int)long.Clamp(
            node.Values.InForce.Get(Setting.Log.CleanerDedupeBufferSize), 0, int.MaxValue),
        IoBytesPerSecond = BytesPerSecond(node.Values.InForce.Get(Setting.Log.CleanerIoMaxBytesPerSecond)),
        Use = EarlyCompaction.UseOf(log),
    };

    /// <summary>Returns 0 (unlimited) for rates below 1, unrealistically high rates, and NaN.</summary>
    private static long BytesPerSecond(double setting) =>
        setting is >= 1 and <= MaxBytesPerSecond ? (long)setting : 0;
}
