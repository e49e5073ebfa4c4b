using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>The log start offset advanced. Records below it are deleted but may still be on disk.</summary>
public readonly record struct LogStartMoved(TopicPartition Partition, Offset StartOffset) : ITraceEvent
{
    public string Name => "log-start-moved";

    public void Describe(ITraceFields fields)
    {
        fields.Add("topic", Partition.Topic);
        fields.Add("partition", Partition.Partition);
        fields.Add("start", StartOffset.Value);
    }
}
