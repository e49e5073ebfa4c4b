namespace Testbed.Foundation;

/// <summary>
/// The id of an idempotent producer (KIP-98), or -1 for none. The controller allocates ids in blocks.
/// </summary>
public readonly record struct ProducerId(long Value)
{
    public static ProducerId None => new(-1);

    public bool IsNone => Value < 0;

    public override string ToString() => $"{Value}";
}
