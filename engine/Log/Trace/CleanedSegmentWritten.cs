using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// A compacted segment was written and is about to be swapped in. If the node crashes during the swap,
/// recovery may complete it.
/// </summary>
public readonly record struct CleanedSegmentWritten(TopicPartition Partition, Offset BaseOffset) : ITraceEvent
{
    public string Name => "cleaned-segment-written";

    public void Describe(ITraceFields fields)
    {
        fields.Add("topic", Partition.Topic);
        fields.Add("partition", Partition.Partition);
        fields.Add("base", BaseOffset.Value);
    }
}
