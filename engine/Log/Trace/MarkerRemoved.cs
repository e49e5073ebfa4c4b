using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>Compaction removed a commit or abort marker whose delete horizon had passed.</summary>
public readonly record struct MarkerRemoved(TopicPartition Partition, ProducerId ProducerId, Offset Offset)
    : ITraceEvent
{
    public string Name => "marker-removed";

    public void Describe(ITraceFields fields)
    {
        fields.Add("topic", Partition.Topic);
        fields.Add("partition", Partition.Partition);
        fields.Add("producer", ProducerId.Value);
        fields.Add("offset", Offset.Value);
    }
}
