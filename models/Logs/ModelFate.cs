namespace Testbed.Models.Logs;

/// <summary>Whether compaction must keep or remove a record.</summary>
public enum ModelFate
{
    Stays,
    Goes,

    /// <summary>
    /// Both results are valid. For example, an earlier pass may or may not have kept the record.
    /// </summary>
    Either,
}
