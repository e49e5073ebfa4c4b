using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Sim.Real;

/// <summary>
/// The partitions that a real broker leads. Clients learn nothing about its other replicas.
/// </summary>
internal sealed class LeaderView(List<PartitionView> led) : INodeView
{
    public string Role => "broker";

    public IEnumerable<PartitionView> Partitions => led;

    public Offset MetadataEnd => Offset.None;

    public PartitionView? Find(TopicPartition partition) =>
        led.Cast<PartitionView?>().FirstOrDefault(it => it?.Partition == partition);

    public bool Knows(Uuid topic) => true;
}
