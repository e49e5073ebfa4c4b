using Testbed.Foundation;

namespace Testbed.Node.Replication;

/// <summary>Trace event: a fetch shows that a follower's log matches the leader's below an offset.</summary>
public readonly record struct FollowerFetched(
    TopicPartition Partition, LeaderEpoch Epoch, NodeId Follower, Offset End) : ITraceEvent
{
    public string Name => "follower-fetched";

    public void Describe(ITraceFields fields)
    {
        fields.Add("topic", Partition.Topic);
        fields.Add("partition", Partition.Partition);
        fields.Add("epoch", Epoch.Value);
        fields.Add("follower", Follower.Value);
        fields.Add("end", End.Value);
    }
}
