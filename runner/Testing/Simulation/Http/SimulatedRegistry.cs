using System;
using System.Collections.Generic;
using System.Linq;
using System.Net.Http;
using Testbed.Node.Registry;
using Testbed.Sim;
using Testbed.Sim.Clusters;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Stage;

namespace Testbed.Testing.Simulation.Http;

/// <summary>The schema registry of a run: a load balancer in front of the brokers that are up.</summary>
/// <remarks>
/// A request reaches the registry if no fake or service has its address, and one of these holds:
/// <list type="bullet">
/// <item>It goes to cluster.SchemaRegistryUrl.</item>
/// <item>It has a Confluent- header, which current versions of Confluent's client send.</item>
/// <item>It goes to port 8081, with a path of the registry.</item>
/// </list>
/// <para>
/// Each request goes to one running broker, so crashes, pauses and network faults reach the registry.
/// </para>
/// </remarks>
internal sealed class SimulatedRegistry(RunCluster cluster, Func<SimNode, ProcessHost> newHost)
{
    public const string Url = $"http://{Host}:8081";

    private const string Host = "schema-registry";
    private const int UsualPort = 8081;
    private const long AttemptMs = 15_000;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(200);

    private readonly List<RegistryInstance> _instances = [];

    public static SimulatedRegistry Of(PartSet parts) => parts.Get<SimulatedRegistry>();

    /// <summary>Whether a request that has no other server is meant for a schema registry.</summary>
    public static bool Takes(HttpRequestMessage request) =>
        request.RequestUri!.Host == Host
        || request.Headers.NonValidated.Any(
            static header => header.Key.StartsWith("Confluent-", StringComparison.OrdinalIgnoreCase))
        || (request.RequestUri.Port == UsualPort && request.RequestUri.AbsolutePath.Split('/')[1]
            is "subjects" or "schemas" or "compatibility" or "config" or "mode");

    /// <summary>Returns the server for a caller's next request; null during an outage.</summary>
    public RegistryInstance? Choose(ProcessHost caller)
    {
        var up = cluster.Brokers.Where(static machine => machine.Running is not null).ToList();
        return up.Count == 0 || caller.World.Now < caller.Aimed.RegistryDownUntil
            ? null
            : InstanceOn(up[caller.Process.Shard.Random("registry").Below(up.Count)]);
    }

    /// <summary>Blocks a fiber of the test until a broker has decided the request.</summary>
    public RegistryResponse Ask(ProcessHost test, RegistryRequest request)
    {
        while (true)
        {
            RegistryResponse? response = null;
            if (Choose(test) is { } instance)
            {
                instance.Process.Spawn(() => response = instance.Respond(request, isOfTest: true));
                test.Process.WaitUntil(() => response is not null || !instance.Process.IsAlive, AttemptMs);
            }
            if (response is { Status: < 500 })
            {
                return response;
            }
            test.Sleep(RetryPause);
        }
    }

    private RegistryInstance InstanceOn(BrokerMachine machine)
    {
        _instances.RemoveAll(static one => !one.Process.IsAlive);
        if (_instances.Find(one => one.Site.Machine == machine.Node.Id) is not { } instance)
        {
            _instances.Add(instance = new RegistryInstance(newHost(machine.Node), machine));
        }
        return instance;
    }
}
