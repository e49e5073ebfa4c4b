using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// Reports that operations on a log directory are waiting for a free file descriptor. Repeated every few
/// seconds while the problem lasts.
/// </summary>
public readonly record struct DescriptorsAwaited(string Directory) : ITraceEvent
{
    public string Name => "descriptors-awaited";

    public void Describe(ITraceFields fields) => fields.Add("directory", Directory);
}
