using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks a partition's offsets after a node has emitted a trace event about its log. The check waits for a
/// later scheduler event, because the node may be in the middle of an update.
/// </summary>
internal sealed class PartitionOffsetChecks(ReadIsCommitted committed, StableOffsetIsExact stable) : IOracle
{
    private readonly List<(NodeId Node, TopicPartition Partition)> _waiting = [];
    private long _since;    // the scheduler event that queued the waiting partitions

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        if (_waiting.Count > 0 && world.EventCount != _since)
        {
            Look(world);
        }
        if (LogFacts.PartitionOf(happened) is { } partition && !_waiting.Contains((node, partition)))
        {
            _waiting.Add((node, partition));
            _since = world.EventCount;
        }
    }

    public void Look(World world)
    {
        foreach (var (node, partition) in _waiting)
        {
            if (world.Node(node).View?.Find(partition) is not { } view)
            {
                continue;
            }
            if (world.Promises.Judges(OffsetsInOrder.PromiseId) && OffsetsInOrder.Check(view) is { } broken)
            {
                world.Fail(broken, node);
            }
            committed.CheckHighWatermark(world, node, view);
            stable.Check(world, node, view);
        }
        _waiting.Clear();
    }
}
