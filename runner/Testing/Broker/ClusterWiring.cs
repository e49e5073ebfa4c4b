using System;
using System.Collections.Generic;
using System.Net.Sockets;
using Testbed.Net;
using Testbed.Node.Settings;

namespace Testbed.Testing;

/// <summary>The choices for a <see cref="TestCluster"/> that only the commands make.</summary>
internal sealed record ClusterWiring
{
    /// <summary>The ports of the first brokers for clients; 0 for a free one.</summary>
    public IReadOnlyList<int> Ports { get; init; } = [];

    /// <summary>The port of the schema registry; 0 for a free one.</summary>
    public int RegistryPort { get; init; }

    /// <summary>Gets a client's socket and the broker's id. Returns null to leave the client alone.</summary>
    public Func<Socket, int, IConnectionTap?> Tap { get; init; } = static (_, _) => null;

    /// <summary>Called before each start of a broker. Returns the options for its shard.</summary>
    public Func<ShardOptions, NodeSettings, ShardOptions> Equip { get; init; } = static (shard, _) => shard;
}
