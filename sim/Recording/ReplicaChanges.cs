using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Sim.Recording;

/// <summary>Compares a node's replicas with their last recorded state and records the changes.</summary>
internal sealed class ReplicaChanges(PartitionTable partitions)
{
    private readonly List<ReplicaChange> _all = [];
    private readonly SortedDictionary<int, SortedDictionary<int, PartitionView>> _shown = [];

    public IReadOnlyList<ReplicaChange> All => _all;

    public void Look(World world, NodeId id)
    {
        var view = world.Node(id).View;
        if (!_shown.TryGetValue(id.Value, out var shown))
        {
            if (view is null)
            {
                return;
            }
            shown = [];
            _shown.Add(id.Value, shown);
        }
        var count = view is null ? 0 : Compare(world, id, view, shown);
        if (count < shown.Count)
        {
            DropLost(world, id, view, shown);
        }
    }

    private int Compare(
        World world, NodeId id, INodeView view, SortedDictionary<int, PartitionView> shown)
    {
        var count = 0;
        foreach (var partition in view.Partitions)
        {
            count++;
            var position = partitions.PositionOf(partition.Partition);
            if (!shown.TryGetValue(position, out var before) || before != partition)
            {
                shown[position] = partition;
                _all.Add(new ReplicaChange(world.EventCount, world.Now, id, position, partition));
            }
        }
        return count;
    }

    private void DropLost(
        World world, NodeId id, INodeView? view, SortedDictionary<int, PartitionView> shown)
    {
        foreach (var (position, before) in shown.ToList())
        {
            if (view?.Find(before.Partition) is null)
            {
                shown.Remove(position);
                _all.Add(new ReplicaChange(world.EventCount, world.Now, id, position, null));
            }
        }
    }
}
