using Testbed.Foundation;

namespace Testbed.Node.Coordinators;

/// <summary>
/// Reports that a partition of an internal topic could not be loaded, so its groups have no coordinator.
/// </summary>
public readonly record struct CoordinatorFailed(TopicPartition Partition, string Reason) : ITraceEvent
{
    public string Name => "coordinator-failed";

    public void Describe(ITraceFields fields)
    {
        fields.Add("topic", Partition.Topic);
        fields.Add("partition", Partition.Partition);
        fields.Add("reason", Reason);
    }
}
