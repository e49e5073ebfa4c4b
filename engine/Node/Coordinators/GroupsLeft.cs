using Testbed.Foundation;

namespace Testbed.Node.Coordinators;

/// <summary>Reports that this node stopped coordinating or loading the groups of a partition.</summary>
public readonly record struct GroupsLeft(TopicPartition Partition) : ITraceEvent
{
    public string Name => "groups-left";

    public void Describe(ITraceFields fields)
    {
        fields.Add("topic", Partition.Topic);
        fields.Add("partition", Partition.Partition);
    }
}
