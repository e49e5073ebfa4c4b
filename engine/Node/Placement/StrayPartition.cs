using Testbed.Foundation;

namespace Testbed.Node.Placement;

/// <summary>
/// A directory that belongs to no known partition was renamed. The operator should inspect and remove it.
/// </summary>
public readonly record struct StrayPartition(string LogDirectory, string Directory) : ITraceEvent
{
    public string Name => "stray-partition";

    public void Describe(ITraceFields fields)
    {
        fields.Add("log-dir", LogDirectory);
        fields.Add("directory", Directory);
    }
}
