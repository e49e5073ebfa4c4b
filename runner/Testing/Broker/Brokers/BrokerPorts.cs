using System;
using System.Collections.Generic;
using System.Net;
using System.Net.Sockets;

namespace Testbed.Testing;

/// <summary>The reserved ports of one broker, which stay the same after a restart.</summary>
/// <param name="clientPort">0 for a free port.</param>
/// <param name="forContainers">The address of a second port for clients in containers, or null.</param>
internal sealed class BrokerPorts(int clientPort, IPAddress? forContainers) : IDisposable
{
    /// <summary>The ports of the proxies: first for this machine, then for containers.</summary>
    public IReadOnlyList<PortReservation> Clients { get; } =
        forContainers is null ? [Reserve(clientPort)] : [Reserve(clientPort), new(0, forContainers)];

    public PortReservation Peer { get; } = new();

    public PortReservation Controller { get; } = new();

    public List<PortReservation> All => [.. Clients, Peer, Controller];

    public void Dispose() => All.ForEach(static port => port.Dispose());

    private static PortReservation Reserve(int port)
    {
        try
        {
            return new PortReservation(port);
        }
        catch (SocketException error)
        {
            throw PortReservation.Taken(port, error);
        }
    }
}
