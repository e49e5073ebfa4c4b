using System;
using System.Linq;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Servers;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation;

/// <summary>Adds PostgreSQL to a simulated test.</summary>
public static class ClusterPostgres
{
    /// <summary>
    /// Gives the programs a real PostgreSQL that follows the virtual clock and meets faults. It is empty in
    /// each run. Testbed starts a private server, or uses the one whose URL is in TESTBED_POSTGRES.
    /// </summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="address">
    /// The host and the port in the programs' connection strings, as "db:5432"; null for any. If they use
    /// several databases there, add the name of one, as in "db:5432/shop", and call this method for each.
    /// </param>
    /// <param name="schemaSql">SQL or a dump that creates the tables, unless the programs do that.</param>
    /// <exception cref="InvalidOperationException">There is no server, or it refuses the schema.</exception>
    public static SimulatedPostgres UsePostgres(
        this SimulatedCluster cluster, string? address = null, string? schemaSql = null)
    {
        var parts = address?.Split('/', 2);
        var listen = ListenAddress.Parse(parts is ["", _] ? null : parts?[0], ServerProduct.Postgres);
        var name = parts?.ElementAtOrDefault(1) ?? PostgresDatabases.Any;
        if (name.Contains('/') || name.Contains('?'))
        {
            throw new ArgumentException(
                "UsePostgres needs an address such as \"db:5432\" or \"db:5432/shop\". The URL of a real "
                    + $"server goes into {PostgresLauncher.Variable}.",
                nameof(address));
        }
        var schema = new SchemaScript(schemaSql ?? "");
        name = name == PostgresDatabases.Any && schema.Databases is [var only] ? only : name;
        if (schema is { FillsOnlyItsDatabase: true, Databases: [var other] } && other != name)
        {
            throw new ArgumentException(
                $"The address has the database {name}, but the schema is for {other}.", nameof(address));
        }
        var known = BridgedServers.Of(cluster.Scenario.Parts).All.OfType<PostgresServer>()
            .FirstOrDefault(one => one.Address == listen);
        var server = known ?? new PostgresServer(cluster.Machine.Host, listen);
        cluster.Scenario.Parts.Get(() => cluster.Scenario);    // CaptureChanges adds a service to the run
        return Fiber.AwaitServer(() =>
        {
            if (known is null)
            {
                server.Open();
            }
            SimulatedPostgres.Check(server, [.. schema.Statements]);
            server.Databases.Declare(name, schema);
            return new SimulatedPostgres(server, name);
        });
    }
}
