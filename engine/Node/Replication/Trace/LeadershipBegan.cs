using Testbed.Foundation;

namespace Testbed.Node.Replication;

/// <summary>Trace event: this node leads a partition in a new epoch.</summary>
/// <param name="Partition">The topic name and partition index.</param>
/// <param name="Topic">The topic id, which changes when a topic is recreated.</param>
/// <param name="Epoch">The new leader epoch.</param>
/// <param name="Start">The offset that the epoch's first record will have.</param>
/// <param name="HighWatermark">The high watermark at the start of the epoch.</param>
public readonly record struct LeadershipBegan(
    TopicPartition Partition, Uuid Topic, LeaderEpoch Epoch, Offset Start, Offset HighWatermark) : ITraceEvent
{
    public string Name => "leadership-began";

    public void Describe(ITraceFields fields)
    {
        fields.Add("topic", Partition.Topic);
        fields.Add("partition", Partition.Partition);
        fields.Add("epoch", Epoch.Value);
        fields.Add("start", Start.Value);
        fields.Add("committed", HighWatermark.Value);
    }
}
