using System;
using System.Collections.Generic;
using System.Linq;
using System.Net.Http;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Http;

namespace Testbed.Testing.Simulation;

/// <summary>HTTP between the test, its services and its fake servers, over the simulated network.</summary>
/// <remarks>
/// An address is a host with an optional scheme and port, such as "payments", "localhost:5001" or
/// "https://api.example.test". Without a port it stands for all ports.
/// </remarks>
public static class SimulatedHttp
{
    private const int LateRequestsMs = 2_000;    // requests are spread over this time after the faults

    /// <summary>Creates a client for the test, with the service as its base address.</summary>
    public static HttpClient CreateClient(this SimulatedService service) => service.CreateClient(new());

    /// <inheritdoc cref="CreateClient(SimulatedService)"/>
    public static HttpClient CreateClient(this SimulatedService service, SimulatedClientOptions options)
    {
        var client = options.CreateClient();
        client.BaseAddress = new Uri($"http://{HttpAddress.OfName(service.Name)}");
        return client;
    }

    /// <summary>Creates a client without a base address, for the test or for a service of Run.</summary>
    public static HttpClient CreateClient(this SimulatedCluster cluster) => cluster.CreateClient(new());

    /// <inheritdoc cref="CreateClient(SimulatedCluster)"/>
    public static HttpClient CreateClient(this SimulatedCluster cluster, SimulatedClientOptions options) =>
        options.CreateClient();

    /// <summary>Gives a service more addresses. Services with the same address share its requests.</summary>
    public static SimulatedService ServesAt(this SimulatedService service, params string[] addresses)
    {
        HttpRoutes.Of(service.Parts).SiteOf(service).Given.AddRange(addresses.Select(HttpAddress.Parse));
        return service;
    }

    /// <summary>
    /// Adds a fake server that never crashes. If the handler throws HttpRequestException or IOException, the
    /// connection closes without a response. Any other exception fails the test.
    /// </summary>
    public static void Serve(
        this SimulatedCluster cluster,
        string address,
        Func<HttpRequestMessage, Task<HttpResponseMessage>> handler)
    {
        var host = cluster.Machine.Host;
        HttpRoutes.Of(host.Parts).AddFake(host, address).Add(Server(host, handler));
    }

    /// <summary>Adds a fake server whose handler does not await.</summary>
    [OverloadResolutionPriority(1)]
    public static void Serve(
        this SimulatedCluster cluster, string address, Func<HttpRequestMessage, HttpResponseMessage> handler)
    {
        ArgumentNullException.ThrowIfNull(handler);
        cluster.Serve(address, request => Task.FromResult(handler(request)));
    }

    /// <summary>
    /// Answers the requests to a service that is written for its host. The task ends after the service was
    /// told to stop and has answered its running requests.
    /// </summary>
    public static async Task ServeAsync(
        this ServiceHost host, Func<HttpRequestMessage, Task<HttpResponseMessage>> handler)
    {
        var inner = host.Inner;
        inner.Process.Enter();
        var (site, server) = (HttpRoutes.Of(inner.Parts).SiteOf(inner), Server(inner, handler));
        site.Add(server);
        await Task.WhenAny(Task.Delay(Timeout.InfiniteTimeSpan, host.Time, host.Stopping));
        await server.Stop();
    }

    /// <summary>
    /// Starts an action for each input, in order and at random times while the faults last. An action does
    /// not wait for the earlier ones. The task ends when all have ended.
    /// </summary>
    public static async Task SpreadAsync<T>(
        this SimulatedCluster cluster, IEnumerable<T> inputs, Func<T, Task> action)
    {
        var (host, all, started) = (HttpExchange.Caller, inputs.ToList(), new List<Task>());
        var (random, start) = (host.Process.Shard.Random("requests"), cluster.Scenario.World.Now);
        var spanMs = (int)Math.Max(host.Aimed.HealsAt.MsSince(start), LateRequestsMs);
        var bursts = all.ConvertAll(_ => random.Below(spanMs));
        foreach (var (input, atMs) in all.Zip(all.Select(_ => bursts[random.Below(all.Count)]).Order()))
        {
            var leftMs = Math.Max(atMs - host.World.Now.MsSince(start), 0);
            await Task.Delay(TimeSpan.FromMilliseconds(leftMs), host.Time, CancellationToken.None);
            started.Add(action(input));
        }
        await Task.WhenAll(started);
    }

    private static SimulatedHttpServer Server(
        ProcessHost host, Func<HttpRequestMessage, Task<HttpResponseMessage>> handler)
    {
        ArgumentNullException.ThrowIfNull(handler);
        return new SimulatedHttpServer(host, async (request, _) => await handler(request.ToMessage())
            ?? throw new InvalidOperationException($"The handler of {request.Uri} returned no response."));
    }
}
