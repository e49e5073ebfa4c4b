namespace Testbed.Models.Logs;

/// <summary>The kind of a crash, which determines the data that a log may lose.</summary>
public enum ModelCrash
{
    /// <summary>The process dies. Data that was not yet written to the file may be lost.</summary>
    Process,

    /// <summary>The machine loses power. Data that was not synced may be lost.</summary>
    PowerCut,
}
