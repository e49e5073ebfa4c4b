using Testbed.Foundation;

namespace Testbed.Node.Replication;

/// <summary>
/// Trace event: this node is a follower from this epoch on. The partition may have no leader.
/// </summary>
public readonly record struct FollowingBegan(
    TopicPartition Partition, Uuid Topic, LeaderEpoch Epoch) : ITraceEvent
{
    public string Name => "following-began";

    public void Describe(ITraceFields fields)
    {
        fields.Add("topic", Partition.Topic);
        fields.Add("partition", Partition.Partition);
        fields.Add("epoch", Epoch.Value);
    }
}
