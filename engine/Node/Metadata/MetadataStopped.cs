using Testbed.Foundation;

namespace Testbed.Node.Metadata;

/// <summary>The local metadata log failed, so this process receives no more metadata updates.</summary>
public readonly record struct MetadataStopped(string Reason) : ITraceEvent
{
    public string Name => "metadata-stopped";

    public void Describe(ITraceFields fields) => fields.Add("reason", Reason);
}
