using Testbed.Foundation;

namespace Testbed.Node.Placement;

/// <summary>
/// Reports progress while a node opens its partitions: how many are open, their total, and the log bytes that
/// recovery has scanned.
/// </summary>
internal readonly record struct PartitionsOpening(int OpenCount, int PartitionCount, long ExaminedBytes)
    : ITraceEvent
{
    public string Name => "partitions-opening";

    public void Describe(ITraceFields fields)
    {
        fields.Add("open", OpenCount);
        fields.Add("partitions", PartitionCount);
        fields.Add("examined", ExaminedBytes);
    }
}

/// <summary>
/// A replica's log exists but is unusable, and the controller has recorded that. The cluster no longer relies
/// on the replica, so the operator may remove its directory.
/// </summary>
/// <param name="Partition">The replica's partition.</param>
/// <param name="LogDirectory">The log directory that contains the replica.</param>
/// <param name="Directory">The name of the partition directory.</param>
internal readonly record struct ReplicaLost(TopicPartition Partition, string LogDirectory, string Directory)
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

/// <summary>A requested move to another log directory failed, so the replica stays where it is.</summary>
/// <param name="Partition">The replica's partition.</param>
/// <param name="LogDirectory">The destination log directory.</param>
/// <param name="Reason">The error message.</param>
internal readonly record struct ReplicaMoveFailed(
    TopicPartition Partition, string LogDirectory, string Reason)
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

/// <summary>
/// A directory that belongs to no known partition was renamed. The operator should inspect and remove it.
/// </summary>
internal readonly record struct StrayPartition(string LogDirectory, string Directory) : ITraceEvent
{
    public string Name => "stray-partition";

    public void Describe(ITraceFields fields)
    {
        fields.Add("log-dir", LogDirectory);
        fields.Add("directory", Directory);
    }
}

/// <summary>An unusable replica begins anew, and its old files have another name.</summary>
internal readonly record struct ReplicaSetAside(
    TopicPartition Partition, string LogDirectory, string Directory)
    : ITraceEvent
{
    public string Name => "replica-set-aside";

    public void Describe(ITraceFields fields)
    {
        fields.Add("topic", Partition.Topic);
        fields.Add("partition", Partition.Partition);
        fields.Add("logDirectory", LogDirectory);
        fields.Add("directory", Directory);
    }
}
