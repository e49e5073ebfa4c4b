namespace Testbed.Foundation;

/// <summary>The node.id of a broker or controller, 0 or higher. -1 means no node.</summary>
public readonly record struct NodeId(int Value)
{
    public static NodeId None => new(-1);

    public override string ToString() => $"{Value}";
}
