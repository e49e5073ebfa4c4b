using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// Reports the error message of a failed file operation. The engine gets only a status code.
/// </summary>
public readonly record struct DiskOperationFailed(string Directory, string Reason) : ITraceEvent
{
    public string Name => "disk-operation-failed";

    public void Describe(ITraceFields fields)
    {
        fields.Add("directory", Directory);
        fields.Add("reason", Reason);
    }
}
