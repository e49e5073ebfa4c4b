using Testbed.Foundation;

namespace Testbed.Node.Placement;

/// <summary>
/// A replica's log exists but is unusable, and the controller has recorded that. The cluster no longer relies
/// on the replica, so the operator may remove its directory.
/// </summary>
/// <param name="Partition">The replica's partition.</param>
/// <param name="LogDirectory">The log directory that contains the replica.</param>
/// <param name="Directory">The name of the partition directory.</param>
public readonly record struct ReplicaLost(TopicPartition Partition, string LogDirectory, string Directory)
    : ITraceEvent
{
    public string Name => "replica-lost";

    public void Describe(ITraceFields fields)
    {
        fields.Add("topic", Partition.Topic);
        fields.Add("partition", Partition.Partition);
        fields.Add("log-dir", LogDirectory);
        fields.Add("directory", Directory);
    }
}
