using Testbed.Foundation;

namespace Testbed.Node.Requests.Relaying;

/// <summary>
/// Accepts connections on a network shard for a host on the main shard. Each connection gets a
/// <see cref="SocketEnd"/> and a <see cref="MainEnd"/>, which exchange messages.
/// </summary>
public sealed class ConnectionRelay(IShard network, IShard main, IConnectionHost host) : IConnectionHost
{
    public IConnectionSink OnOpened(IConnection connection, long token) =>
        new SocketEnd(network, connection, main, host);

    public void OnConnectFailed(long token, CloseReason reason) =>
        throw new InvariantException("a listener does not connect");
}
