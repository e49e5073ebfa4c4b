using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>Flushes and closes a log while holding its segment lock.</summary>
internal sealed class LogUpkeep(IShard shard, PartitionLog log, LogWriter writer)
{
    private readonly LinkedListNode<PartitionLog> _directoryNode = log.Place.Add(log);

    public ExclusiveTurns Turns { get; } = new(shard);

    public bool IsRetired { get; private set; }

    public async EngineTask<bool> Flush()
    {
        await Turns.Take();
        var end = log.EndOffset;
        var isSettled = end == Offset.Zero || (log.RecoveryPoint == end && log.Store.Snapshots.Has(end));
        var isDone = log.IsUsable && (isSettled || await Reach(beginsSegment: false));
        Turns.End();
        return isDone;
    }

    /// <summary>Syncs the log if any written record is unsynced.</summary>
    public async EngineTask SyncWritten()
    {
        await Turns.Take();
        if (log.IsUsable && log.HasUnsynced)
        {
            await writer.Sync();
        }
        Turns.End();
    }

    public async EngineTask Retire()
    {
        IsRetired = true;
        await log.Compaction.End();
        await Turns.Take();
        await writer.WhenIdle();
        log.OnRetired();
        Turns.End();
    }

    public async EngineTask Close()
    {
        await Retire();
        log.Store.CloseAll();
        log.Place.Remove(_directoryNode);
    }

    /// <summary>
    /// Queues a recovery checkpoint at the log end. Completes when all appended batches are durable, or with
    /// false if the disk failed.
    /// </summary>
    public EngineOp<bool> Reach(bool beginsSegment)
    {
        var reached = new EngineOp<bool>(shard);
        var snapshot = ProducerSnapshot.Format(log.Producers);
        var checkpoint = new RecoveryCheckpoint(log.EndOffset, snapshot, beginsSegment)
        {
            EndsSegment = true,
        };
        writer.Add(new PendingBatch(default, default, null, checkpoint, null, reached));
        return reached;
    }
}
