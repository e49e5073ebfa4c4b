using System;
using System.Linq;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Servers;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation;

/// <summary>Adds MongoDB to a simulated test.</summary>
public static class ClusterMongo
{
    /// <summary>
    /// Gives the programs a real MongoDB that follows the virtual clock and meets faults. It is empty in each
    /// run. Testbed starts a private server, or uses the one whose URL is in TESTBED_MONGO.
    /// </summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="address">
    /// The first host and port in the programs' connection strings, as "mongo:27017"; null for any. To choose
    /// the database of the test's own commands, add its name, as in "mongo:27017/shop".
    /// </param>
    /// <exception cref="InvalidOperationException">There is no server that fits.</exception>
    public static SimulatedMongo UseMongo(this SimulatedCluster cluster, string? address = null)
    {
        var parts = address?.Split('/', 2);
        var name = parts is [_, [_, ..] given] ? given : null;
        if (name.AsSpan().ContainsAny("/?. "))
        {
            throw new ArgumentException(
                "UseMongo needs an address such as \"mongo:27017\" or \"mongo:27017/shop\". "
                    + "The URL of a real "
                    + $"server goes into {MongoLauncher.Variable}.",
                nameof(address));
        }
        var listen = ListenAddress.Parse(parts is ["", _] ? null : parts?[0], ServerProduct.Mongo);
        var known = BridgedServers.Of(cluster.Scenario.Parts).All.OfType<MongoServer>()
            .FirstOrDefault(one => one.Address == listen);
        if (known is not null)
        {
            return new SimulatedMongo(known, name);
        }
        var server = new MongoServer(cluster.Machine.Host, listen);
        return Fiber.AwaitServer(() =>
        {
            server.Open();
            return new SimulatedMongo(server, name);
        });
    }
}
