using System;
using System.Collections.Generic;
using System.Net;
using System.Net.Sockets;

namespace Testbed.Testing;

/// <summary>The reserved ports of one broker, which stay the same after a restart.</summary>
/// <param name="clientPort">0 for a free port.</param>
/// <param name="hasContainers">Whether clients in containers need a port too.</param>
internal sealed class BrokerPorts(int clientPort, bool hasContainers) : IDisposable
{
    /// <summary>The ports of the proxies: first for this machine, then for containers.</summary>
    public IReadOnlyList<PortReservation> Clients { get; } =
        hasContainers ? [Reserve(clientPort), new(0, IPAddress.Any)] : [Reserve(clientPort)];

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
