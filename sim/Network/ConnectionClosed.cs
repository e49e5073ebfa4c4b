using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>Trace event: one side was notified that its connection is closed.</summary>
internal readonly record struct ConnectionClosed(NodeId Peer, CloseReason Reason) : ITraceEvent
{
    public string Name => ".connection-closed";

    public void Describe(ITraceFields fields)
    {
        fields.Add("peer", Peer.Value);
        fields.Add("reason", (long)Reason);
    }
}
