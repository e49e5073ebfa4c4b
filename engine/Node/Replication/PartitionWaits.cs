using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.Replication;

/// <summary>
/// Who waits for something to happen to a partition: producers for their records, readers and followers for
/// more, and those that delete for every replica to have deleted too.
/// </summary>
public sealed class PartitionWaits(Partition partition, IShard shard)
{
    private readonly AppendWaits _written = new(isCommitted: false);
    private readonly AppendWaits _committed = new(isCommitted: true);
    private readonly WaitList _deletions = new(shard);
    private readonly List<IPartitionWatcher> _readers = [];
    private readonly List<IPartitionWatcher> _followers = [];
    private long _uncommittedBytes;    // written since everything was committed last

    /// <summary>
    /// Tells the waiter, now or later, when everything below <paramref name="end"/> is committed, or only
    /// written here.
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
            partition.Tell(new AppendAcknowledged(partition.Name, partition.Epoch, end));
        }
    }

    /// <summary>
    /// Completes when no replica has records below <paramref name="start"/> any more: then they stay away
    /// whoever leads. Tells where the oldest record of any replica is; null when that is too early at the
    /// deadline, or another leads.
    /// </summary>
    public async EngineTask<Offset?> ForDeletion(Offset start, Instant deadline)
    {
        Wake(_followers);    // they hear at once that the log begins later
        while (partition.Leading?.LowWatermark(partition.Log.StartOffset) is { } lowWatermark)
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

    /// <summary>A follower watches what is written, everybody else what is committed.</summary>
    public void Watch(IPartitionWatcher watcher, bool isFollower) => Watchers(isFollower).Add(watcher);

    public void Unwatch(IPartitionWatcher watcher, bool isFollower) => Watchers(isFollower).Remove(watcher);

    internal void OnWritten(Offset end, long addedBytes)
    {
        _written.Reach(end);
        _uncommittedBytes += addedBytes;
        Tell(_followers, addedBytes);
    }

    /// <summary>Returns how much producers were told to be committed; None when nobody waited.</summary>
    internal Offset OnCommitted(Offset highWatermark, bool isAll)
    {
        var acknowledged = _committed.Reach(highWatermark);
        var addedBytes = _uncommittedBytes;    // or less: nobody waits too long for it
        _uncommittedBytes = isAll ? 0 : _uncommittedBytes;
        Tell(_readers, addedBytes);
        return acknowledged;
    }

    internal void OnReplicasChanged() => _deletions.WakeAll();

    /// <summary>Nothing more can be waited for here.</summary>
    internal void Fail(ErrorCode error)
    {
        _written.Fail(error);
        _committed.Fail(error);
        _deletions.WakeAll();
        Wake(_followers);
        Wake(_readers);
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

    /// <summary>Who waits until the log has come to an offset, in the order of the offsets.</summary>
    private sealed class AppendWaits(bool isCommitted)
    {
        private readonly Queue<(Offset End, IAppendWaiter Waiter, int Tag)> _rows = new();

        public void Add(Offset end, IAppendWaiter waiter, int tag) => _rows.Enqueue((end, waiter, tag));

        /// <summary>
        /// Tells all who waited for less, and returns what the last of them waited for; None for nobody.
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

/// <summary>Waits until appended records are committed.</summary>
public interface IAppendWaiter
{
    /// <summary>Called once for each wait for the local write, with None or the error that ended it.</summary>
    void OnWritten(int tag, ErrorCode error)
    {
    }

    /// <summary>
    /// The append under <paramref name="tag"/> is committed (None), or will never be known to be. Called once
    /// a tag.
    /// </summary>
    void OnCommitted(int tag, ErrorCode error);
}

/// <summary>Waits for something to happen to a partition.</summary>
public interface IPartitionWatcher
{
    /// <summary>Called when more bytes can be read. The watcher stays registered.</summary>
    void OnProgress(long addedBytes);

    /// <summary>Called when the partition can no longer be read, or its log start offset has moved.</summary>
    void OnStateChanged();
}
