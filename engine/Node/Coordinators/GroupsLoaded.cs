using Testbed.Foundation;
using Testbed.Node.Groups;

namespace Testbed.Node.Coordinators;

/// <summary>Reports that this node has loaded a partition and now coordinates its groups.</summary>
/// <param name="Partition">The __consumer_offsets partition.</param>
/// <param name="Groups">The live groups. Listeners must not keep the reference.</param>
public readonly record struct GroupsLoaded(TopicPartition Partition, GroupTable Groups) : ITraceEvent
{
    public string Name => "groups-loaded";

    public void Describe(ITraceFields fields)
    {
        fields.Add("topic", Partition.Topic);
        fields.Add("partition", Partition.Partition);
        fields.Add("groups", Groups.All.Count);
    }
}
