using Testbed.Foundation;

namespace Testbed.Node.Replication;

/// <summary>Trace event: this node has created or reopened a replica, and its log is readable.</summary>
/// <param name="Partition">The topic name and partition index.</param>
/// <param name="Topic">The topic id, which changes when a topic is recreated.</param>
/// <param name="Start">The log start offset.</param>
/// <param name="End">The log end offset.</param>
public readonly record struct PartitionOpened(
    TopicPartition Partition, Uuid Topic, Offset Start, Offset End) : ITraceEvent
{
    public string Name => "partition-opened";

    public void Describe(ITraceFields fields)
    {
        fields.Add("topic", Partition.Topic);
        fields.Add("partition", Partition.Partition);
        fields.Add("start", Start.Value);
        fields.Add("end", End.Value);
    }
}
