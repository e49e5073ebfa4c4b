using System;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Servers;

namespace Testbed.Testing.Simulation;

/// <summary>Adds a real Redis to a simulated cluster.</summary>
public static class RedisExtensions
{
    /// <summary>
    /// Gives the programs an empty Redis, whose clock and random choices follow the simulation. It uses an
    /// installed Redis or Valkey, or the server that TESTBED_REDIS names.
    /// </summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="address">The address that programs use, such as "cache:6379"; null for any.</param>
    /// <exception cref="InvalidOperationException">No suitable server is installed or reachable.</exception>
    public static SimulatedRedis UseRedis(this SimulatedCluster cluster, string? address = null)
    {
        var listenAddress = ListenAddress.Parse(address, ServerProduct.Redis);
        return new(new RedisServer(cluster.Machine.Host, listenAddress).Engine);
    }
}
