using Testbed.Foundation;

namespace Testbed.Node.Metadata;

/// <summary>This node is trying to register, but no controller responds.</summary>
/// <param name="Voters">
/// The known controllers, with their addresses if available; empty if no voter is known.
/// </param>
public readonly record struct ControllerAwaited(string Voters) : ITraceEvent
{
    public string Name => "controller-awaited";

    public void Describe(ITraceFields fields) => fields.Add("voters", Voters);
}
