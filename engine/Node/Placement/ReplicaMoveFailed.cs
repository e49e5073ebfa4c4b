using Testbed.Foundation;

namespace Testbed.Node.Placement;

/// <summary>A requested move to another log directory failed, so the replica stays where it is.</summary>
/// <param name="Partition">The replica's partition.</param>
/// <param name="LogDirectory">The destination log directory.</param>
/// <param name="Reason">The error message.</param>
public readonly record struct ReplicaMoveFailed(TopicPartition Partition, string LogDirectory, string Reason)
    : ITraceEvent
{
    public string Name => "replica-move-failed";

    public void Describe(ITraceFields fields)
    {
        fields.Add("topic", Partition.Topic);
        fields.Add("partition", Partition.Partition);
        fields.Add("log-dir", LogDirectory);
        fields.Add("reason", Reason);
    }
}
