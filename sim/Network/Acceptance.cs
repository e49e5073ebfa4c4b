using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>
/// Remembers the server incarnation that was listening when a handshake's SYN arrived. That server accepts
/// the connection when the final ACK arrives, if it is still listening.
/// </summary>
internal sealed class Acceptance(ShardNetwork server, int port, NetworkAddress client, NodeId clientNode)
{
    public bool TryAccept(Pipe incoming) => server.TryAccept(incoming, port, client, clientNode);
}
