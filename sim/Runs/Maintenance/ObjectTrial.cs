using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Clusters;
using Testbed.Sim.Workloads;

namespace Testbed.Sim.Runs;

/// <summary>
/// Checks promise V12 for the object store. A bit flips in an object that has retained records, and a scrub
/// must name that object. The bit then flips back, as if an operator had restored the object.
/// </summary>
internal sealed class ObjectTrial(Cluster cluster, ClientContext client, Instant until)
{
    private readonly Prng _random = cluster.World.Stream("object-trial", 0);

    private World World => cluster.World;

    public void Run()
    {
        var objects =
            from machine in cluster.Machines
            from leader in machine.Running?.Tiers.Leaders ?? []
            where leader.IsCurrent && leader.IsSaved
            from segment in leader.Served!.Segments
            where segment.Base >= leader.Start
            from key in leader.Remote.Keys.ObjectsOf(segment)
            select (Leader: leader, Segment: segment, Key: key);
        if (_random.Shuffled(objects).ToList() is not [var hit, ..]
            || !World.Store.Bucket.Objects.TryGetValue(hit.Key, out var bytes))
        {
            return;
        }
        bytes[0] ^= 1;
        var reports =
            new TrialScrubs(World, client, until).Run(hit.Leader.Partition.Name.Topic, broker: null);
        bytes[0] ^= 1;
        if (until == Instant.Never && hit.Leader.IsCurrent && hit.Segment.Base >= hit.Leader.Start)
        {
            World.Promises.Count(RepairTrial.PromiseId);
            World.Trace.Mark(NodeId.None, "object-damage-reported");
            if (!reports.Exists(it => it.IsOpen && it.Words.Contains(hit.Key)))
            {
                World.Fail(
                    new(RepairTrial.PromiseId, $"a scrub does not report the damaged {hit.Key}"),
                        client.Node);
            }
        }
    }
}
