using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// A truncation to <paramref name="EndOffset"/> is starting. A crash before <see cref="LogTruncated"/> may
/// leave it partly done.
/// </summary>
public readonly record struct LogTruncating(TopicPartition Partition, Offset EndOffset) : ITraceEvent
{
    public string Name => "log-truncating";

    public void Describe(ITraceFields fields)
    {
        fields.Add("topic", Partition.Topic);
        fields.Add("partition", Partition.Partition);
        fields.Add("end", EndOffset.Value);
    }
}
