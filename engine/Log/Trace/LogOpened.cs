using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// A log was opened with the offsets [StartOffset, EndOffset). Recovery truncated a torn tail of
/// DroppedBytes.
/// </summary>
public readonly record struct LogOpened(
    TopicPartition Partition, Offset StartOffset, Offset EndOffset, long DroppedBytes)
    : ITraceEvent
{
    public string Name => "log-opened";

    public void Describe(ITraceFields fields)
    {
        fields.Add("topic", Partition.Topic);
        fields.Add("partition", Partition.Partition);
        fields.Add("start", StartOffset.Value);
        fields.Add("end", EndOffset.Value);
        fields.Add("dropped", DroppedBytes);
    }
}
