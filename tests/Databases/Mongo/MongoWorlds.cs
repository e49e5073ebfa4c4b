using System;
using System.Collections.Generic;
using System.IO;
using System.Reflection;
using System.Threading.Tasks;
using MongoDB.Driver;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Servers;

namespace Testbed.Tests.Databases;

/// <summary>
/// Runs the same code with the driver through the bridge or directly. The code is a static method that takes
/// a database and further arguments, and returns what it has seen.
/// </summary>
internal sealed class MongoWorlds(string type, string method, object[] arguments, List<string> results)
{
    private static readonly Lazy<string> Shared = new(StartShared);

    /// <summary>A server with passwords, which stands for the one in TESTBED_MONGO.</summary>
    public static string SharedUrl => Shared.Value;

    public static string Simulated(Type type, string method, bool isShared, params object[] arguments)
    {
        List<string> results = [];
        object?[] given = [type.FullName, method, arguments, results];
        var run = Worlds.Run(typeof(MongoWorlds), nameof(Test), given, seed: 1, isShared ? SharedUrl : null);
        return run.World.Violation is { } found ? $"{found.Promise.Words}\n{run.Error}" : results[0];
    }

    public static async Task<string> Direct(Type type, string method, params object[] arguments)
    {
        using var client = new MongoClient(SharedUrl);
        await client.DropDatabaseAsync("shop");
        return await Invoke(type, method, client, arguments);
    }

    private static Task<string> Invoke(Type type, string method, MongoClient client, object[] arguments) =>
        (Task<string>)type.GetMethod(method)!.Invoke(
            null, BindingFlags.DoNotWrapExceptions, null, [client.GetDatabase("shop"), .. arguments], null)!;

    private static string StartShared()
    {
        var keyFile = Path.GetTempFileName();
        File.WriteAllText(keyFile, Guid.NewGuid().ToString("N"));
        var server = MongoLauncher.Start(
            MongoLauncher.Find(), Path.GetTempPath(), usesTcp: true, "--keyFile", keyFile, "--nounixsocket");
        File.Delete(keyFile);
        using var link = new MongoLink(server.Address.EndPoint);
        RealMongo.AwaitPrimary(link, server.Address);
        link.Demand(
            MongoLink.Admin,
            new() { ["createUser"] = "root", ["pwd"] = "p@ss", ["roles"] = BsonFields.ListOf("root") });
        return $"mongodb://root:p%40ss@{server.Address}/?directConnection=true";
    }

    private async Task Test(SimulatedCluster cluster)
    {
        cluster.UseMongo("mongo");
        using var client = new MongoClient("mongodb://mongo");
        results.Add(await Invoke(typeof(MongoWorlds).Assembly.GetType(type)!, method, client, arguments));
    }
}
