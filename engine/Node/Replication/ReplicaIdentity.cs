using System;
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
public sealed class ReplicaIdentity(
    IShard shard, NodeId node, long lagMaxMs, Func<int, long, bool> isActive)
{
    public IShard Shard => shard;

    public NodeId Node => node;

    public long LagMaxMs => lagMaxMs;

    public Instant Now => shard.Now;

    /// <summary>Is notified when an ISR may have to change. Null until the broker starts serving.</summary>
    public IIsrKeeper? IsrKeeper { get; set; }

    /// <summary>Is notified of leadership changes. Null until the broker starts serving.</summary>
    public IRoleWatcher? RoleWatcher { get; set; }

    public bool IsActive(int broker, long brokerEpoch) => isActive(broker, brokerEpoch);
}
