namespace Testbed.Models.Histories;

/// <summary>
/// Identifies a record by its producer, its number among that producer's records, and a hash of its content.
/// </summary>
public readonly record struct RecordIdentity(long Producer, long Sequence, ulong Content)
{
    public override string ToString() => $"record {Sequence} of producer {Producer}";
}
