using System;
using System.Net.Sockets;
using Testbed.Net;
using Testbed.Node.Settings;

namespace Testbed.Testing;

/// <summary>The choices for a test cluster that only the commands make.</summary>
internal sealed record ClusterWiring
{
    /// <summary>False if nobody will ask for a report or wait for a group, which saves work.</summary>
    public bool IsObserved { get; init; } = true;

    /// <inheritdoc cref="RequestRules.Tap"/>
    public Func<Socket, int, IConnectionTap?> Tap { get; init; } = static (_, _) => null;

    /// <summary>Called before each start of a broker. Returns the options for its shard.</summary>
    public Func<ShardOptions, NodeSettings, ShardOptions> Equip { get; init; } = static (shard, _) => shard;
}
