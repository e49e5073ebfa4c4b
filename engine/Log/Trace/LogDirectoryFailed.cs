using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>A log directory has failed: all its partitions are offline.</summary>
/// <param name="Directory">The path as configured.</param>
/// <param name="Reason">The error message.</param>
/// <param name="Remedy">Instructions for the operator, or null if restarting the node is enough.</param>
public readonly record struct LogDirectoryFailed(string Directory, string Reason, string? Remedy = null)
    : ITraceEvent
{
    public string Name => "log-directory-failed";

    public void Describe(ITraceFields fields)
    {
        fields.Add("directory", Directory);
        fields.Add("reason", Reason);
    }
}
