namespace Testbed.Models.Logs;

/// <summary>The possible results of validating a batch's producer epoch and sequences (KIP-98).</summary>
public enum ModelVerdictKind
{
    Append,
    Duplicate,
    OutOfOrder,
    StaleEpoch,
}
