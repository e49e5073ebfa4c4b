namespace Testbed.Models.Histories;

/// <summary>
/// A violation of a checked guarantee. <paramref name="Id"/> is the stable name of the rule, taken from
/// Jepsen where Jepsen has one. <paramref name="Words"/> is a message that names the records, partitions,
/// offsets and clients involved.
/// </summary>
public sealed record BrokenPromise(string Id, string Words)
{
    public override string ToString() => $"{Id}: {Words}";
}
