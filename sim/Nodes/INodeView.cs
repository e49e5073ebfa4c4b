using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>A read-only view of a running node's state, for oracles and recordings.</summary>
public interface INodeView
{
    /// <summary>The node's roles as display text: broker, controller or both.</summary>
    string Role { get; }

    /// <summary>The node's replicas, ordered by topic name and partition index.</summary>
    IEnumerable<PartitionView> Partitions { get; }

    /// <summary>Returns null if the node has no replica of the partition.</summary>
    PartitionView? Find(TopicPartition partition);

    /// <summary>The offset up to which the node has applied the metadata log.</summary>
    Offset MetadataEnd { get; }

    /// <summary>Whether the topic exists in the node's metadata image.</summary>
    bool Knows(Uuid topic);
}
