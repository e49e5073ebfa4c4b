using System;
using Testbed.Foundation;

namespace Testbed.Node.Groups;

/// <summary>
/// Identifies a partition by topic id, so that a recreated topic counts as a different one.
/// </summary>
public readonly record struct TopicIdPartition(Uuid Topic, int Partition) : IComparable<TopicIdPartition>
{
    public int CompareTo(TopicIdPartition other)
    {
        var byTopic = Topic.CompareTo(other.Topic);
        return byTopic != 0 ? byTopic : Partition.CompareTo(other.Partition);
    }

    public static bool operator <(TopicIdPartition left, TopicIdPartition right) => left.CompareTo(right) < 0;
    public static bool operator >(TopicIdPartition left, TopicIdPartition right) => left.CompareTo(right) > 0;
    public static bool operator <=(TopicIdPartition left, TopicIdPartition right) =>
        left.CompareTo(right) <= 0;

    public static bool operator >=(TopicIdPartition left, TopicIdPartition right) =>
        left.CompareTo(right) >= 0;
}
