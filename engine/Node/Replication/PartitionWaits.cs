using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.Replication;

/// <summary>
/// The requests that wait for one partition, like Kafka's purgatories. Produce waits for its records to be
/// written or committed, Fetch for new records, and DeleteRecords for the followers to delete too.
/// </summary>
internal sealed class PartitionWaits(Partition partition, IShard shard)
{
    private readonly AppendWaits _written = new(isCommitted: false);
    private readonly AppendWaits _committed = new(isCommitted: true);
    private readonly WaitList _deletions = new(shard);
    private readonly List<IPartitionWatcher> _readers = [];
    private readonly List<IPartitionWatcher> _followers = [];
    private long _uncommittedBytes;    // bytes written since the log was last fully committed

    /// <summary>
    /// Notifies the waiter, now or later, when all records below <paramref name="end"/> are committed. If
    /// <paramref name="isCommitted"/> is false, the local write is enough. The tag is passed back to the
    /// waiter.
    /// </summary>
    public void For(Offset end, bool isCommitted, IAppendWaiter waiter, int tag)
    {
        var waits = isCommitted ? _committed : _written;
        if ((isCommitted ? partition.HighWatermark : partition.Log.WrittenEnd) < end)
        {
            waits.Add(end, waiter, tag);
            return;
        }
        waits.Complete(waiter, tag, ErrorCode.None);
        if (isCommitted)
        {
            shard.Trace.EmitForAppend(new AppendAcknowledged(partition.Name, partition.Epoch, end));
        }
    }

    /// <summary>
    /// Waits until no replica that may lead has records below <paramref name="start"/>, so that a leader
    /// change cannot bring them back. Returns the low watermark, or null if the deadline passes or this node
    /// loses leadership.
    /// </summary>
    public async EngineTask<Offset?> ForDeletion(Offset start, Instant deadline)
    {
        partition.Resting.Rouse();
        Wake(_followers);    // followers learn the new log start offset immediately
        while (partition.LowWatermark is { } lowWatermark)
        {
            if (lowWatermark >= start)
            {
                return lowWatermark;
            }
            if (!await _deletions.Wait(deadline))
            {
                break;
            }
        }
        return null;
    }

    /// <summary>
    /// Registers a waiting fetch. Followers are notified of written records, other readers of committed ones.
    /// </summary>
    public void Watch(IPartitionWatcher watcher, bool isFollower) => Watchers(isFollower).Add(watcher);

    public void Unwatch(IPartitionWatcher watcher, bool isFollower)
    {
        // The oldest fetch leaves when its time is up, and the newest when all are woken.
        var watchers = Watchers(isFollower);
        var index = watchers is [var oldest, ..] && oldest == watcher ? 0 : watchers.LastIndexOf(watcher);
        if (index >= 0)
        {
            watchers.RemoveAt(index);
        }
    }

    /// <summary>
    /// Counts the uncommitted records from before a restart, so that their commit wakes waiting fetches.
    /// </summary>
    internal void OnRecovered(long bytesMax) => _uncommittedBytes = bytesMax;

    internal void OnWritten(Offset end, long addedBytes)
    {
        partition.Resting.Rouse();
        _written.Reach(end);
        _uncommittedBytes += addedBytes;
        Tell(_followers, addedBytes);
    }

    /// <summary>
    /// Notifies waiters of a new high watermark. Returns the end offset of the last append that this call
    /// acknowledged, or None if there was none.
    /// </summary>
    internal Offset OnCommitted(Offset highWatermark, bool isAll)
    {
        partition.Resting.Rouse();
        var acknowledged = _committed.Reach(highWatermark);
        var addedBytes = _uncommittedBytes;    // an upper bound, so a fetch may wake early but never late
        _uncommittedBytes = isAll ? 0 : _uncommittedBytes;
        Tell(_readers, addedBytes);
        return acknowledged;
    }

    /// <summary>Tells consumers that records of the object store can be read, or are deleted.</summary>
    internal void OnRemoteNews()
    {
        partition.Resting.Rouse();
        ForEach(_readers, 0, static (watcher, _) => watcher.OnRemoteNews());
    }

    /// <summary>
    /// The new log does not know which transactions have ended above the high watermark, so its last stable
    /// offset may be higher.
    /// </summary>
    internal void OnLogSwitched()
    {
        partition.Resting.Rouse();
        Tell(_readers, 0);
    }

    internal void OnReplicasChanged() => _deletions.WakeAll();

    /// <summary>Fails all waiting appends and wakes all other waiters.</summary>
    internal void Fail(ErrorCode error)
    {
        partition.Resting.Rouse();
        FailAppends(error);
        _deletions.WakeAll();
        Wake(_followers);
        Wake(_readers);
    }

    internal void FailAppends(ErrorCode error)
    {
        _written.Fail(error);
        _committed.Fail(error);
    }

    private List<IPartitionWatcher> Watchers(bool isFollower) => isFollower ? _followers : _readers;

    private static void Tell(List<IPartitionWatcher> watchers, long addedBytes) =>
        ForEach(watchers, addedBytes, static (watcher, bytes) => watcher.OnProgress(bytes));

    private static void Wake(List<IPartitionWatcher> watchers) =>
        ForEach(watchers, 0, static (watcher, _) => watcher.OnStateChanged());

    private static void ForEach(
        List<IPartitionWatcher> watchers, long bytes, Action<IPartitionWatcher, long> call)
    {
        // A watcher may remove itself during the call.
        for (var i = watchers.Count - 1; i >= 0; i--)
        {
            if (i < watchers.Count)
            {
                call(watchers[i], bytes);
            }
        }
    }

    /// <summary>The appends that wait for the log to reach an offset, in offset order.</summary>
    private sealed class AppendWaits(bool isCommitted)
    {
        private readonly Queue<(Offset End, IAppendWaiter Waiter, int Tag)> _rows = new();

        public void Add(Offset end, IAppendWaiter waiter, int tag) => _rows.Enqueue((end, waiter, tag));

        /// <summary>
        /// Completes all waits up to <paramref name="end"/>. Returns the last one's offset, or None if no
        /// wait completed.
        /// </summary>
        public Offset Reach(Offset end)
        {
            var reached = Offset.None;
            while (_rows.TryPeek(out var row) && row.End <= end)
            {
                _rows.Dequeue();
                Complete(row.Waiter, row.Tag, ErrorCode.None);
                reached = row.End;
            }
            return reached;
        }

        public void Fail(ErrorCode error)
        {
            while (_rows.TryDequeue(out var row))
            {
                Complete(row.Waiter, row.Tag, error);
            }
        }

        public void Complete(IAppendWaiter waiter, int tag, ErrorCode error)
        {
            if (isCommitted)
            {
                waiter.OnCommitted(tag, error);
            }
            else
            {
                waiter.OnWritten(tag, error);
            }
        }
    }
}

/// <summary>Is notified by a partition when appended records are written or committed.</summary>
internal interface IAppendWaiter
{
    /// <summary>Called once for each wait for the local write, with None or an error.</summary>
    void OnWritten(int tag, ErrorCode error)
    {
    }

    /// <summary>
    /// Called once for each wait for a commit. None means that the append identified by
    /// <paramref name="tag"/> is committed. After an error its outcome is unknown.
    /// </summary>
    void OnCommitted(int tag, ErrorCode error);
}

/// <summary>Is notified by a partition of new records and state changes, as a waiting fetch needs.</summary>
internal interface IPartitionWatcher
{
    /// <summary>Called when more bytes can be read. The watcher stays registered.</summary>
    void OnProgress(long addedBytes);

    /// <summary>Called when the partition can no longer be read, or its log start offset has moved.</summary>
    void OnStateChanged();

    /// <summary>Called when a read of the object store may give another result than before.</summary>
    internal void OnRemoteNews()
    {
    }
}
