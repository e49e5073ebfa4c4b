using System;
using System.Net;
using System.Net.Sockets;

namespace Testbed.Testing;

/// <summary>
/// Keeps a free port from being given to another socket. The socket is bound and does not listen, so
/// connections are refused. Only Linux lets a listener bind the port too. Elsewhere it takes this socket.
/// </summary>
internal sealed class PortReservation : IDisposable
{
    public const string Host = "127.0.0.1";

    private readonly IPAddress _address;
    private Socket? _socket;

    /// <param name="port">0 for a free port.</param>
    /// <param name="address">By default loopback.</param>
    /// <exception cref="SocketException">Another program has the port.</exception>
    public PortReservation(int port = 0, IPAddress? address = null)
    {
        _address = address ?? IPAddress.Loopback;
        _socket = Bind(port);
        Port = ((IPEndPoint)_socket.LocalEndPoint!).Port;
    }

    public int Port { get; }

    public static TestClusterException Taken(int port, SocketException cause) =>
        new($"The port {port} cannot be bound ({cause.Message}); choose another, or none.");

    /// <summary>Returns a bound socket for a listener, or null if another program has the port.</summary>
    public Socket? Take()
    {
        if (OperatingSystem.IsLinux() || _socket is not { } taken)
        {
            return TryBind();
        }
        _socket = null;
        return taken;
    }

    /// <summary>
    /// Reserves the port again after its listener has closed. On macOS the port stays free, because
    /// connections to a bound port would hang.
    /// </summary>
    public void Renew() => _socket ??= OperatingSystem.IsMacOS() ? null : TryBind();

    public void Dispose() => _socket?.Dispose();

    private Socket? TryBind()
    {
        try
        {
            return Bind(Port);
        }
        catch (SocketException)
        {
            return null;
        }
    }

    private Socket Bind(int port)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(_address, port));
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
