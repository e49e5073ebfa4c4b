using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>A separate sync made all batches below <paramref name="EndOffset"/> durable (flush.ms).</summary>
public readonly record struct LogSynced(TopicPartition Partition, Offset EndOffset) : ITraceEvent
{
    public string Name => "log-synced";

    public void Describe(ITraceFields fields)
    {
        fields.Add("topic", Partition.Topic);
        fields.Add("partition", Partition.Partition);
        fields.Add("end", EndOffset.Value);
    }
}
