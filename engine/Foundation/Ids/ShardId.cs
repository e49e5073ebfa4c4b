namespace Testbed.Foundation;

/// <summary>
/// Identifies a shard, the single-threaded event loop of a node. A node has one shard today; the index allows
/// for more.
/// </summary>
public readonly record struct ShardId(NodeId Node, int Index)
{
    public override string ToString() => $"{Node}.{Index}";
}
