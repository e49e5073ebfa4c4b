using System;
using System.Collections.Concurrent;
using System.Linq;
using System.Net.Sockets;
using System.Threading.Tasks;

namespace Testbed.Testing;

/// <summary>Accepts the clients of one broker and passes their requests on, subject to the rules.</summary>
internal sealed class BrokerProxy(int broker, ProxyOptions options)
{
    private readonly ConcurrentDictionary<ProxyConnection, bool> _connections = new();
    private volatile Socket? _listener;

    public void Start(Socket listener, int brokerPort)
    {
        listener.Listen();
        _listener = listener;
        _ = Task.Run(() => Accept(listener, brokerPort));
    }

    /// <summary>Closes all connections and refuses new ones.</summary>
    public void Stop()
    {
        _listener?.Dispose();
        _listener = null;
        foreach (var connection in _connections.Keys)
        {
            connection.Dispose();
        }
    }

    public int Disconnect(string clientId)
    {
        var found = _connections.Keys.Where(connection => connection.ClientId == clientId).ToList();
        found.ForEach(static connection => connection.Dispose());
        return found.Count;
    }

    private async Task Accept(Socket listener, int brokerPort)
    {
        while (_listener == listener)
        {
            try
            {
                _ = Serve(new ProxyConnection(await listener.AcceptAsync(), broker, options), brokerPort);
            }
            catch (Exception error) when (error is SocketException or ObjectDisposedException)
            {
                await Task.Delay(1);    // the proxy has stopped, or one client has given up
            }
        }
    }

    private async Task Serve(ProxyConnection connection, int brokerPort)
    {
        _connections[connection] = true;
        await connection.Run(brokerPort);
        _connections.TryRemove(connection, out _);
    }
}
