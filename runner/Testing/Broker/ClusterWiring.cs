using System;
using System.Net.Sockets;

namespace Testbed.Testing;

/// <summary>The choices for a <see cref="TestCluster"/> that only `testbed test` makes.</summary>
internal sealed record ClusterWiring
{
    /// <summary>The port of broker 1 for clients; 0 for a free one.</summary>
    public int Port { get; init; }

    /// <summary>The port of the schema registry; 0 for a free one.</summary>
    public int RegistryPort { get; init; }

    /// <summary>Gets a client's socket and the broker's id. Returns null to leave the client alone.</summary>
    public Func<Socket, int, IConnectionTap?> Tap { get; init; } = static (_, _) => null;
}
