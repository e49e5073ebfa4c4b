namespace Testbed.Testing;

/// <summary>The ids of a test cluster's brokers, which follow each other.</summary>
internal readonly record struct BrokerIds(int First, int Count)
{
    public bool Contains(int id) => id >= First && id - First < Count;

    public override string ToString() => $"the ids {First} to {First + Count - 1}";
}
