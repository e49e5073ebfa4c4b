namespace Testbed.Log;

/// <summary>The severity of a <see cref="Finding"/>.</summary>
public enum FindingLevel
{
    /// <summary>Expected after a crash or while the broker runs. Opening the log repairs it.</summary>
    Note,

    /// <summary>A file is corrupt, or two files contradict each other.</summary>
    Problem,
}
