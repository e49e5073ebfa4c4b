using Testbed.Foundation;
using Testbed.Node.Controller;

namespace Testbed.Node.Metadata;

/// <summary>The active controller committed a change to a partition's leader, ISR or replicas.</summary>
/// <param name="Partition">The topic name and partition number.</param>
/// <param name="Before">The state before the change; null for a new partition.</param>
/// <param name="After">The state after the change.</param>
/// <param name="ToCome">The number of partition changes that follow in the same batch.</param>
public readonly record struct PartitionChanged(
    TopicPartition Partition, PartitionImage? Before, PartitionImage After, int ToCome) : ITraceEvent
{
    public string Name => "partition-changed";

    public bool HasNewLeader => Before?.Leader != After.Leader;

    public void Describe(ITraceFields fields)
    {
        fields.Add("topic", Partition.Topic);
        fields.Add("partition", Partition.Partition);
        fields.Add("leader", After.Leader.Value);
        fields.Add("epoch", After.LeaderEpoch.Value);
        fields.Add("isr", string.Join(",", After.Isr));
        fields.Add("partition-epoch", After.PartitionEpoch);
    }
}
