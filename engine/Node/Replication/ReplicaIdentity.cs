using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Node.Replication;

/// <summary>The node-wide values and callbacks that all partitions of a node share.</summary>
/// <param name="shard">The node's event loop, with its clock and trace.</param>
/// <param name="node">The node's id.</param>
/// <param name="lagMaxMs">The value of replica.lag.time.max.ms.</param>
/// <param name="isActive">
/// Tells whether a broker is registered with the given broker epoch, unfenced and not shutting down. Epoch -1
/// matches any registration.
/// </param>
internal sealed class ReplicaIdentity(
    IShard shard, NodeId node, long lagMaxMs, Func<int, long, bool> isActive)
{
    private readonly List<IRoleWatcher> _watchers = [];

    public IShard Shard => shard;

    public NodeId Node => node;

    public long LagMaxMs => lagMaxMs;

    public Instant Now => shard.Now;

    /// <summary>Is notified when an ISR may have to change. Null until the broker starts serving.</summary>
    public IIsrKeeper? IsrKeeper { get; set; }

    internal PeerSilence Silence { get; } = new(shard);

    internal FollowerDelays Delays { get; } = new(shard);

    internal EarlyAcks EarlyAcks { get; } = new(shard);

    /// <summary>
    /// While this is true, no high watermark of a leader moves, because a backup takes its cut.
    /// </summary>
    internal bool HoldsCommits { get; set; }

    /// <summary>No compaction begins before this time, because a backup copies up to its cut.</summary>
    internal Instant CompactsFrom { get; set; }

    internal bool IsCompactionPaused => Now < CompactsFrom;

    /// <summary>The followers that stay out of each ISR which can do without them, the worst first.</summary>
    internal IReadOnlyList<int> Demoted { get; set; } = [];

    public bool IsActive(int broker, long brokerEpoch) => isActive(broker, brokerEpoch);

    /// <summary>Notifies the watcher of all later leadership changes.</summary>
    public void Watch(IRoleWatcher watcher) => _watchers.Add(watcher);

    internal void OnRoleChanged(Partition partition)
    {
        foreach (var watcher in _watchers)
        {
            watcher.OnRoleChanged(partition);
        }
    }

    internal void OnRepaired(Partition partition) => _watchers.ForEach(it => it.OnRepaired(partition));
}

/// <summary>Requests ISR changes from the controller for the partitions that this node leads.</summary>
internal interface IIsrKeeper
{
    /// <summary>
    /// Called by a partition when a replica fetches that may join the ISR, or must leave it for lack of room.
    /// </summary>
    void OnOutOfSyncFetch(Partition partition);

    /// <summary>Called while a broker is demoted, which may have to leave any ISR.</summary>
    void CheckAll();
}

/// <summary>Is notified when this node gains or loses the leadership of a partition.</summary>
internal interface IRoleWatcher
{
    /// <summary>
    /// Called by a partition when this node leads it in a new epoch, stops leading it, or removes it.
    /// </summary>
    void OnRoleChanged(Partition partition);

    /// <summary>Called when damaged batches of a replica have been replaced with sound ones.</summary>
    void OnRepaired(Partition partition)
    {
    }
}
