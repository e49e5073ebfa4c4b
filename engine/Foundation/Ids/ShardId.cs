namespace Testbed.Foundation;

/// <summary>
/// Identifies a shard, a single-threaded event loop of a node. The main shard has the index 0, and network
/// shards follow.
/// </summary>
public readonly record struct ShardId(NodeId Node, int Index)
{
    public override string ToString() => $"{Node}.{Index}";
}
