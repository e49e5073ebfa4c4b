using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>
/// Trace event: the client's side of a connection is established. <paramref name="Ordinal"/> numbers the
/// client's connection attempts to this node.
/// </summary>
internal readonly record struct ConnectionOpened(NodeId To, long Ordinal) : ITraceEvent
{
    public string Name => ".connection-opened";

    public void Describe(ITraceFields fields)
    {
        fields.Add("to", To.Value);
        fields.Add("ordinal", Ordinal);
    }
}
