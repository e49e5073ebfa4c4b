using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>A kind of server that programs reach through a bridge.</summary>
/// <param name="Name">The name in messages.</param>
/// <param name="DefaultPort">The port of an address that names none.</param>
/// <param name="Clients">Patterns for the assemblies that open its connections.</param>
/// <param name="Call">The method of the cluster that adds such a server.</param>
internal sealed record ServerProduct(string Name, int DefaultPort, string Clients, string Call)
{
    public static ServerProduct Postgres { get; } = new("PostgreSQL", 5_432, "Npgsql", "UsePostgres");

    public static ServerProduct Redis { get; } =
        new("Redis", 6_379, "StackExchange.Redis*|Pipelines.Sockets.Unofficial", "UseRedis");

    public static ServerProduct Mongo { get; } = new("MongoDB", 27_017, "MongoDB.Driver*", "UseMongo");

    public static IReadOnlyList<ServerProduct> All { get; } = [Postgres, Redis, Mongo];

    /// <summary>Returns the product whose client library holds a shim's site, or null.</summary>
    public static ServerProduct? OfClient(string site) =>
        All.FirstOrDefault(one => Wildcards.Match(one.Clients, site.Split(' ')[^1]));
}
