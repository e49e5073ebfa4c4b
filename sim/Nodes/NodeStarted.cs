using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>Trace event: a node's process started. Incarnations are numbered from 1.</summary>
public readonly record struct NodeStarted(int Incarnation) : ITraceEvent
{
    public string Name => "node-started";

    public void Describe(ITraceFields fields) => fields.Add("incarnation", Incarnation);
}
