using System;
using System.Net;
using System.Net.Sockets;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Net;

namespace Testbed.Runner.Verifying;

/// <summary>
/// Listens at a node's advertised address, so that no connection reaches the node directly.
/// </summary>
internal sealed class Gate : IDisposable
{
    private readonly TcpListener _listener;

    /// <param name="address">A loopback address.</param>
    /// <param name="onAccepted">Runs on the thread pool, and owns the socket.</param>
    public Gate(NetworkAddress address, Action<Socket> onAccepted)
    {
        _listener = new TcpListener(IPAddress.Parse(address.Host), address.Port);
        _listener.Start();
        _ = Accept(onAccepted);
    }

    public void Dispose() => _listener.Dispose();

    private async Task Accept(Action<Socket> onAccepted)
    {
        try
        {
            while (true)
            {
                var socket = await _listener.AcceptSocketAsync();
                if (SocketNetwork.TryConfigure(socket))
                {
                    onAccepted(socket);
                }
            }
        }
        catch (Exception error) when (error is SocketException or InvalidOperationException)
        {
            // The gate is closed.
        }
    }
}
