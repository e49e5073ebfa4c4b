namespace Testbed.Models.Histories;

/// <summary>The final result of an operation, as far as the client knows.</summary>
public enum Outcome
{
    /// <summary>
    /// No response arrived, or the client crashed. The operation may have taken effect, or still may.
    /// </summary>
    Unknown,

    /// <summary>The record is stored, or the transaction is committed.</summary>
    Ok,

    /// <summary>The operation did not take effect and never will.</summary>
    Failed,
}
