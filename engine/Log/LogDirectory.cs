using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// One directory of log.dirs, with the checkpoint files and the segment cache that its logs share. All its
/// logs go offline together, because a device that failed one write cannot be trusted with others.
/// </summary>
internal sealed class LogDirectory
{
    private readonly IShard _shard;
    private readonly LinkedList<PartitionLog> _logs = new();
    private readonly List<ILogDirectoryListener> _listeners = [];

    public LogDirectory(IShard shard, IDisk disk, Uuid id)
    {
        _shard = shard;
        Disk = disk;
        Id = id;
        Cache = new SegmentCache(
            disk, shard.Knobs.IdleSegments, long.Min(shard.Knobs.IdleIndexBytes, shard.Memory.CacheBytes));
        disk.IdleCloser = Cache;
        Deletions = new FileDeletions(shard, disk);
        Room = new DiskRoom(shard, disk);
        Syncs = new SharedSyncs(shard, this);
        Waits = new WriteWaits(shard);
        Repairs = new RepairHistory(shard, this);
        RecoveryPoints = new OffsetCheckpointFile(shard, this, OffsetCheckpoint.RecoveryPointFile);
        LogStarts = new OffsetCheckpointFile(shard, this, OffsetCheckpoint.LogStartFile, hasCopy: true);
        HighWatermarks = new OffsetCheckpointFile(shard, this, OffsetCheckpoint.HighWatermarkFile);
        CleanerOffsets = new OffsetCheckpointFile(shard, this, OffsetCheckpoint.CleanerFile);
        CopiedGaps = new OffsetCheckpointFile(shard, this, OffsetCheckpoint.CopiedGapsFile, hasCopy: true);
    }

    public IDisk Disk { get; }

    /// <summary>directory.id of its meta.properties.</summary>
    public Uuid Id { get; }

    /// <summary>The recovery point of each log. Recovery trusts the batches below it.</summary>
    public OffsetCheckpointFile RecoveryPoints { get; }

    /// <summary>The log start offsets that DeleteRecords has advanced.</summary>
    public OffsetCheckpointFile LogStarts { get; }

    public OffsetCheckpointFile HighWatermarks { get; }

    /// <summary>The cleaner checkpoint of each log: its first dirty offset.</summary>
    public OffsetCheckpointFile CleanerOffsets { get; }

    /// <summary>
    /// For each log, the offset below which it may have gaps that the cleaner checkpoint does not cover. Such
    /// gaps come from replicating a compacted log, moving it between log directories or an unfinished
    /// compaction.
    /// </summary>
    public OffsetCheckpointFile CopiedGaps { get; }

    /// <summary>The checkpoint files that are only optimizations. Losing one causes repeated work.</summary>
    public IReadOnlyList<OffsetCheckpointFile> Hints => [RecoveryPoints, HighWatermarks, CleanerOffsets];

    private IReadOnlyList<OffsetCheckpointFile> Checkpoints =>
        [RecoveryPoints, LogStarts, HighWatermarks, CleanerOffsets, CopiedGaps];

    /// <summary>Whether a sync failed here before the node restarted, with no remount since.</summary>
    public bool NeedsMount { get; init; }

    /// <summary>The error message if the directory is offline, otherwise null.</summary>
    public string? OfflineReason { get; private set; }

    /// <summary>Whether <see cref="OfflineReason"/> ends with what the operator must do.</summary>
    internal bool ReasonHasFix { get; private set; }

    public bool IsOffline => OfflineReason is not null;

    /// <summary>The segment bytes that recovery has scanned since the node started.</summary>
    public long ExaminedBytes { get; internal set; }

    /// <summary>The number of open logs, including those that went offline.</summary>
    public int LogCount => _logs.Count;

    internal SegmentCache Cache { get; }

    internal FileDeletions Deletions { get; }

    internal DiskRoom Room { get; }

    internal SharedSyncs Syncs { get; }

    internal WriteWaits Waits { get; }

    internal RepairHistory Repairs { get; }

    /// <summary>
    /// Returns operator instructions for recovering from a failed sync. Until the volume is remounted, the
    /// page cache may serve data that is not on disk, even to a new process.
    /// </summary>
    public static string MountAgain(string directory) =>
        "restart the machine, or unmount the volume and mount it again, then start the node; a restart of "
            + "the node alone does not help. Where neither is possible, or the node does not notice it, run "
            + $"`testbed log accept {directory}`: the next start reads what the disk has";

    /// <summary>Takes the directory and all logs in it offline, until the node starts again.</summary>
    public void Fail(string reason)
    {
        if (IsOffline)
        {
            return;
        }
        OfflineReason = reason;
        var remedy = NeedsMount || Disk.HasFailedSync ? MountAgain(Disk.Name) : null;
        if (_shard.Trace.IsListening)
        {
            _shard.Trace.Emit(new LogDirectoryFailed(Disk.Name, reason, remedy));
        }
        foreach (var log in _logs.ToList())
        {
            log.GoOffline(reason);
        }
        _listeners.ForEach(listener => listener.OnFailed(this));
    }

    /// <summary>Takes a damaged log offline. The directory and its other logs go on working.</summary>
    internal void FailLog(PartitionLog log, string reason)
    {
        log.IsDamaged = true;
        log.GoOffline(reason);
        _listeners.ForEach(listener => listener.OnLogFailed(log));
    }

    internal void OnDamageFound(TopicPartition partition) =>
        _listeners.ForEach(listener => listener.OnDamageFound(partition));

    internal void OnDamageSuspected(TopicPartition partition) =>
        _listeners.ForEach(listener => listener.OnDamageSuspected(partition));

    /// <summary>Takes the directory offline because its disk is full, and adds the fix.</summary>
    internal void FailAsFull(string cause)
    {
        if (!IsOffline)
        {
            ReasonHasFix = true;
            Fail($"{cause}; free space and start the node again");
        }
    }

    /// <summary>
    /// Returns the offset below which the log may have gaps, regardless of its current cleanup.policy. A gap
    /// above that offset means corruption.
    /// </summary>
    public Offset GapsEnd(TopicPartition partition) =>
        Offset.Max(CleanerOffsets.Of(partition), CopiedGaps.Of(partition));

    /// <summary>
    /// Removes the cleaner checkpoint of a log whose files were replaced by an older copy, such as a backup.
    /// That copy may contain uncompacted records. Preserves <see cref="GapsEnd"/>, because the copy may still
    /// have gaps.
    /// </summary>
    public async EngineTask ForgetCompaction(TopicPartition partition)
    {
        if (CleanerOffsets.Find(partition) is not null
            && await CopiedGaps.Save(partition, GapsEnd(partition)))
        {
            await CleanerOffsets.Forget(partition);
        }
    }

    /// <summary>Adds a listener. Listeners are notified in the order they were added.</summary>
    public void Listen(ILogDirectoryListener listener) => _listeners.Add(listener);

    /// <summary>Durably removes the matching partitions from all checkpoint files.</summary>
    public async EngineTask Forget(Predicate<TopicPartition> isGone)
    {
        foreach (var file in Checkpoints)
        {
            await file.Forget(isGone);
        }
    }

    /// <summary>
    /// Durably removes a partition from all checkpoint files, so that a new log with the same name does not
    /// inherit its offsets.
    /// </summary>
    public async EngineTask Forget(TopicPartition partition)
    {
        foreach (var file in Checkpoints)
        {
            await file.Forget(partition);
        }
    }

    internal LinkedListNode<PartitionLog> Add(PartitionLog log) => _logs.AddLast(log);

    internal void Remove(LinkedListNode<PartitionLog> node) => _logs.Remove(node);
}

/// <summary>
/// Notified when a log directory fails. Called on the directory's shard after its logs have gone offline.
/// </summary>
internal interface ILogDirectoryListener
{
    void OnFailed(LogDirectory directory);

    /// <summary>Called when one log has gone offline although its directory works.</summary>
    void OnLogFailed(PartitionLog log)
    {
    }

    /// <summary>Called each time a read of an open log meets damage.</summary>
    void OnDamageFound(TopicPartition partition)
    {
    }

    /// <summary>Called when other work has met damage, without marking its segment.</summary>
    void OnDamageSuspected(TopicPartition partition)
    {
    }
}
