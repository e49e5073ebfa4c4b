using Testbed.Foundation;

namespace Testbed.Node.Replication;

/// <summary>Trace event: the high watermark of a leader or follower has advanced.</summary>
public readonly record struct HighWatermarkMoved(
    TopicPartition Partition, LeaderEpoch Epoch, bool IsLeader, Offset HighWatermark) : ITraceEvent
{
    public string Name => "high-watermark-moved";

    public void Describe(ITraceFields fields)
    {
        fields.Add("topic", Partition.Topic);
        fields.Add("partition", Partition.Partition);
        fields.Add("epoch", Epoch.Value);
        fields.Add("leads", IsLeader ? 1 : 0);
        fields.Add("committed", HighWatermark.Value);
    }
}
