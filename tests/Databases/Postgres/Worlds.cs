using System;
using System.Collections.Generic;
using System.IO;
using System.Reflection;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Runs;
using Testbed.Testing.Simulation.Servers;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>
/// Runs the same code with Npgsql through the bridge or directly. The code is a static method that takes a
/// connection string and further arguments, and returns what it has seen.
/// </summary>
internal sealed class Worlds(string type, string method, object[] arguments, List<string> results)
{
    /// <summary>Servers that stand for the one in TESTBED_POSTGRES.</summary>
    public static ServerPool SharedServers { get; } = new(static () =>
        PostgresLauncher.Start(PostgresLauncher.Find(PostgresLauncher.Folders()), Path.GetTempPath()));

    public static string? AddressOf(ServerLease? lease) => lease is null ? null : $"Host={FolderOf(lease)}";

    public static string Simulated(Type type, string method, params object[] arguments) =>
        Simulated(seed: 1, isShared: false, type, method, arguments).Result;

    public static (string Result, ulong Hash) Simulated(
        ulong seed, bool isShared, Type type, string method, params object[] arguments)
    {
        List<string> results = [];
        using var lease = isShared ? SharedServers.Rent() : null;
        var shared = AddressOf(lease);
        var run =
            Run(typeof(Worlds), nameof(Test), [type.FullName, method, arguments, results], seed, shared);
        Assert.True(run.World.Violation is null, $"{run.World.Violation}\n{run.Error}");
        return (Assert.Single(results), run.World.Trace.Hash.Value);
    }

    /// <summary>Runs a simulated test once, without faults.</summary>
    public static ScenarioRun Run(
        Type type, string method, object?[] constructorArguments, ulong seed = 1, string? sharedServer = null)
    {
        var scenario = new ClusterScenario(type, method)
        {
            ConstructorArguments = constructorArguments,
            Settings = new ScenarioSettings { Brokers = 1, Faults = ClusterFaults.None },
        };
        var run = scenario.NewRun(scenario.PlanOf(seed, 0) with { DurationMs = 1_000, Order = null }, null);
        BridgedServers.Of(run.Parts).Variable = _ => sharedServer;
        run.RunUntil(Instant.Never);
        return run;
    }

    public static async Task<string> Direct(Type type, string method, params object[] arguments)
    {
        using var lease = PostgresLauncher.Rent(null);
        using (var admin = new PostgresLink(lease.Address with { Database = "template1" }))
        {
            admin.Query("create database direct template template0");
            admin.Query("alter database direct set deadlock_timeout = '1s'");
        }
        try
        {
            var connection = $"Host={FolderOf(lease)};Username=postgres;Database=direct";
            return await Invoke(type, method, connection, arguments);
        }
        finally
        {
            using var admin = new PostgresLink(lease.Address with { Database = "template1" });
            admin.Query("drop database direct (force)");
        }
    }

    private static string? FolderOf(ServerLease lease) => Path.GetDirectoryName($"{lease.Address.EndPoint}");

    private static Task<string> Invoke(Type type, string method, string connection, object[] arguments) =>
        (Task<string>)type.GetMethod(method)!
            .Invoke(null, BindingFlags.DoNotWrapExceptions, null, [connection, .. arguments], null)!;

    private async Task Test(SimulatedCluster cluster)
    {
        cluster.UsePostgres("db:5432");
        var copy = typeof(Worlds).Assembly.GetType(type)!;
        results.Add(await Invoke(copy, method, "Host=db;Username=postgres;Database=direct", arguments));
    }
}
