using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Metadata;
using Testbed.Node.Quorum;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Node.Settings;

namespace Testbed.Node.Logs;

/// <summary>
/// Runs the periodic tasks for all logs of a node: checkpoints, retention and compaction. At shutdown it
/// flushes the logs, so that the next startup needs no recovery.
/// </summary>
internal sealed class LogManager : IWork
{
    private readonly NodeContext _node;
    private readonly IReadOnlyList<LogDirectory> _directories;
    private readonly SortedDictionary<long, PeriodicLogTask> _chores = [];
    private readonly LogCleaning _cleaning;
    private readonly SortedSet<Uuid> _unflushed = [];    // directories whose shutdown flush failed
    private readonly List<EngineOp<bool>> _waiting = [];     // further callers of Stop
    private bool _isFreeing;
    private bool _isStopping;
    private bool _isStopped;

    public LogManager(NodeContext node, IReadOnlyList<LogDirectory> directories)
    {
        _node = node;
        _directories = directories;
        _cleaning = new LogCleaning(node);
        Add(Setting.Log.FlushOffsetCheckpointIntervalMs.Name, WriteRecoveryPoints);
        Add(Setting.Log.FlushStartOffsetCheckpointIntervalMs.Name, WriteLogStarts);
        Add(Setting.Replica.HighWatermarkCheckpointIntervalMs.Name, WriteHighWatermarks);
        Add(Setting.Log.RetentionCheckIntervalMs.Name, DeleteOldSegments);
        if (node.Settings.Values.Get(Setting.Log.CleanerEnable))
        {
            _chores.Add(_chores.Count, new PeriodicLogTask(Setting.Log.CleanerBackoffMs.Name, _cleaning.Run));
        }
    }

    /// <summary>Schedules the periodic tasks. Each first runs after one interval.</summary>
    public void Start()
    {
        foreach (var (number, chore) in _chores)
        {
            Arm(number, chore);
        }
    }

    public void Run(long token)
    {
        if (!_isStopping)
        {
            _ = Do(token, _chores[token]);
        }
    }

    /// <summary>
    /// Flushes all logs, the metadata log last, and writes a clean shutdown marker in each directory that had
    /// no error. Appends must have stopped before. Later calls only wait for the first to complete.
    /// </summary>
    public async EngineTask Stop(MetadataQuorum metadata)
    {
        if (!_isStopping)
        {
            _isStopping = true;
            await End(metadata);
            _isStopped = true;
            _waiting.ForEach(static stopped => stopped.Complete(true));
        }
        else if (!_isStopped)
        {
            var stopped = new EngineOp<bool>(_node.Shard);
            _waiting.Add(stopped);
            await stopped;
        }
    }

    /// <summary>
    /// Applies retention and compaction out of turn, and deletes files without their delay. Retention covers
    /// all directories, because they may share a disk.
    /// </summary>
    internal async EngineTask FreeSpace()
    {
        if (_isFreeing || _isStopping)
        {
            return;
        }
        _isFreeing = true;
        await DeleteOldSegments();
        foreach (var directory in _directories.Where(static directory => !directory.IsOffline))
        {
            directory.Deletions.DeleteNow();
        }
        _isFreeing = false;
        if (_node.Settings.Values.Get(Setting.Log.CleanerEnable))
        {
            await _cleaning.FreeSpace();
        }
    }

    private async EngineTask End(MetadataQuorum metadata)
    {
        _cleaning.Stop();
        var waiting = new Queue<Partition>(_node.Partitions.All);
        var flushers = new List<EngineTask>();
        for (var i = 0; i < _node.Shard.Knobs.LogsFlushedAtOnce && i < waiting.Count; i++)
        {
            flushers.Add(FlushSome(waiting));
        }
        foreach (var flusher in flushers)
        {
            await flusher;
        }
        await WriteRecoveryPoints();
        await WriteLogStarts();
        await WriteHighWatermarks();
        // Stop the metadata log last, because a directory failure during the flush must still be recorded in
        // the broker's registration.
        if (!await metadata.Stop())
        {
            return;
        }
        var epoch = _node.Image.Broker(_node.Settings.NodeId)?.Epoch ?? -1;    // -1 if unregistered
        foreach (var directory in _directories.Where(
            directory => !directory.IsOffline && !_unflushed.Contains(directory.Id)))
        {
            await IncarnationFile.Delete(directory.Disk);
            await CleanShutdown.Leave(directory.Disk, epoch);
        }
    }

    private void Add(string interval, Func<EngineTask> work)
    {
        if (IntervalMs(interval) > 0)
        {
            _chores.Add(_chores.Count, new PeriodicLogTask(interval, work));
        }
    }

    private long IntervalMs(string setting) => _node.Values.InForce.Duration(setting);

    private void Arm(long number, PeriodicLogTask chore) => _node.Shard.SetTimer(
        _node.Shard.Now.PlusMs(long.Max(1, IntervalMs(chore.Interval))), this, number);

    private async EngineTask Do(long number, PeriodicLogTask chore)
    {
        await chore.Work();
        Arm(number, chore);
    }

    private async EngineTask FlushSome(Queue<Partition> waiting)
    {
        while (waiting.TryDequeue(out var partition))
        {
            if (!partition.Log.LogDir.Room.TryTake(SpaceUse.State, DiskRoom.CheckpointBytes))
            {
                await partition.Log.Sync();    // the next start recovers the log
                _unflushed.Add(partition.Log.LogDir.Id);
                continue;
            }
            if (!await partition.Log.Flush())
            {
                _unflushed.Add(partition.Log.LogDir.Id);
            }
        }
    }

    private async EngineTask DeleteOldSegments()
    {
        _node.State.Producers.Reduce(isShort: false);    // a follower admits no producers, which would do so
        foreach (var partition in Online().ToList())
        {
            // A locked replica may still have its old copy on another disk, which a crash brings back.
            if (!_isStopping && partition is { IsRemoved: false, IsLocked: false, Log.IsOffline: false })
            {
                partition.Log.ExpireProducers();    // an idle log has no append that would do so
                await partition.Log.DeleteOldSegments(partition.HighWatermark, _node.Shard.WallMs);
                var problem = partition.Log.Store.Undated is { } segment
                    ? $"the segment at offset {segment.BaseOffset} cannot be read"
                    : null;
                _node.Tasks.Report(partition, ReplicaTask.Retention, problem);
                await partition.Log.Dropped.DeleteExpired();
            }
        }
    }

    private EngineTask WriteRecoveryPoints()
    {
        foreach (var partition in Online())
        {
            partition.Log.LogDir.RecoveryPoints.Set(partition.Name, partition.Log.RecoveryPoint);
        }
        return Write(static directory => directory.RecoveryPoints);
    }

    /// <summary>Both files may still lack their checksum or their copy.</summary>
    private async EngineTask WriteLogStarts()
    {
        foreach (var partition in Online().Where(static partition => partition.Log.IsStartWithinSegment))
        {
            partition.Log.LogDir.LogStarts.Set(partition.Name, partition.Log.StartOffset);
        }
        await Write(static directory => directory.LogStarts);
        await Write(static directory => directory.CopiedGaps);
    }

    private EngineTask WriteHighWatermarks()
    {
        foreach (var partition in Online())
        {
            partition.Log.LogDir.HighWatermarks.Set(partition.Name, partition.HighWatermark);
        }
        return Write(static directory => directory.HighWatermarks);
    }

    private IEnumerable<Partition> Online() =>
        _node.Partitions.All.Where(static partition => !partition.Log.IsOffline);

    private async EngineTask Write(Func<LogDirectory, OffsetCheckpointFile> fileOf)
    {
        foreach (var directory in _directories.Where(static directory => !directory.IsOffline))
        {
            await fileOf(directory).Write();
        }
    }
}

/// <summary>A periodic log maintenance task.</summary>
/// <param name="Interval">The name of the setting that gives the pause between runs, in milliseconds.</param>
/// <param name="Work">Runs the task once.</param>
internal sealed record PeriodicLogTask(string Interval, Func<EngineTask> Work);
