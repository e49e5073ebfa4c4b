using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Http;
using System.Net.Sockets;
using System.Threading.Tasks;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Http;
using Xunit;

namespace Testbed.Tests.Testing;

/// <summary>Addresses, time and faults of simulated HTTP.</summary>
public sealed class HttpNetworkTests
{
    [ClusterProperty(MaxTest = 1, Brokers = 1)]
    public async Task An_address_reaches_its_servers_that_listen(SimulatedCluster cluster)
    {
        var first = RunServer(cluster, "Api 1").ServesAt("https://api.example.test");
        RunServer(cluster, "Api 2").ServesAt("api.example.test");
        cluster.Serve("API.example.test:80", _ => Text("fake"));
        using var client = cluster.CreateClient();

        Assert.Equal(["Api 1", "Api 2"], await Answers("https://api.example.test"));
        Assert.Equal(["fake"], await Answers("http://api.example.test"));
        Assert.Equal(["Api 1"], await Answers("http://api-1:8080"));
        first.Kill();
        Assert.Equal(["Api 2"], await Answers("https://api.example.test"));

        async Task<IEnumerable<string>> Answers(string url) =>
            (await Task.WhenAll(Enumerable.Repeat(url, 40).Select(client.GetStringAsync))).Distinct().Order();
    }

    [Theory]
    [InlineData("http://*:5001")]
    [InlineData("https://+:5001")]
    [InlineData("http://0.0.0.0:5001")]
    [InlineData("http://[::]:5001")]
    [InlineData("http://127.0.0.1:5001")]
    public void A_listener_on_all_interfaces_is_at_localhost(string url) =>
        Assert.Equal(HttpAddress.Parse("localhost:5001"), HttpAddress.OfListener(url));

    [Theory]
    [InlineData("")]
    [InlineData("http://payments/v1")]
    [InlineData("payments:port")]
    public void A_wrong_address_is_refused(string address) =>
        Assert.Throws<ArgumentException>(() => HttpAddress.Parse(address));

    [ClusterProperty(MaxTest = 1, Brokers = 1)]
    public async Task A_crash_breaks_a_request_and_refuses_the_next(SimulatedCluster cluster)
    {
        var server = RunServer(cluster, "api");
        using var client = server.CreateClient();
        var request = client.GetAsync("/");
        cluster.RunFor(TimeSpan.FromSeconds(1));
        server.Kill();

        var broken = await Assert.ThrowsAsync<HttpRequestException>(() => request);
        var refused = await Assert.ThrowsAsync<HttpRequestException>(() => client.GetAsync("/"));

        Assert.IsAssignableFrom<IOException>(broken.InnerException);
        Assert.True(
            refused.InnerException is SocketException { SocketErrorCode: SocketError.ConnectionRefused });
    }

    [ClusterProperty(MaxTest = 1, Brokers = 1)]
    public async Task A_partition_holds_a_request_until_its_timeout(SimulatedCluster cluster)
    {
        var (server, world) = (RunServer(cluster, "api"), cluster.Scenario.World);
        using var client = server.CreateClient();
        cluster.RunUntilQuiet();
        var start = cluster.Elapsed;

        world.Network.Cut(server.Machine, cluster.Machine.Host.Process.Shard.Id.Node);
        await Assert.ThrowsAsync<TaskCanceledException>(() => client.GetAsync("/"));
        Assert.Equal(100, (cluster.Elapsed - start).TotalSeconds, tolerance: 0.5);

        world.Network.HealAll();
        Assert.Equal("api", await client.GetStringAsync("/"));
        Assert.Equal(102, (cluster.Elapsed - start).TotalSeconds, tolerance: 0.5);
    }

    [ClusterProperty(MaxTest = 1, Brokers = 1)]
    public async Task A_cookie_expires_in_virtual_time(SimulatedCluster cluster)
    {
        cluster.Serve("api", request => request.Headers.Contains("Cookie")
            ? new(HttpStatusCode.OK)
            : new(HttpStatusCode.Created) { Headers = { { "Set-Cookie", "user=ada; Max-Age=30" } } });
        using var client = cluster.CreateClient();
        foreach (var status in new[] { HttpStatusCode.Created, HttpStatusCode.OK, HttpStatusCode.Created })
        {
            Assert.Equal(status, (await client.GetAsync("http://api")).StatusCode);
            cluster.RunFor(TimeSpan.FromSeconds(20));
        }
    }

    [ClusterProperty(MaxTest = 20, Brokers = 1)]
    public async Task Retries_bring_each_request_through(SimulatedCluster cluster, Distinct<int> orders) =>
        Assert.Equal(orders, (await Charge(cluster, orders)).Distinct().Order());

    [Fact]
    public void The_search_finds_that_a_retry_charges_twice()
    {
        var scenario = new ClusterScenario(typeof(HttpNetworkTests), nameof(ChargeOnce))
        {
            Settings = new ScenarioSettings { Brokers = 1, ShrinkRunsMax = 0 },
        };
        Assert.Contains("Assert.Distinct", Assert.Throws<ClusterPropertyException>(scenario.Check).Message);
    }

    [Theory]
    [InlineData(nameof(CallUnknownHost), "test sent a request to http://tax.invalid,")]
    [InlineData(nameof(CallUnknownHost), "cluster.Serve(\"tax.invalid\", ...)")]
    [InlineData(nameof(CallUnknownHost), nameof(CallUnknownHost))]
    [InlineData(nameof(CallThrowingFake), "FormatException")]
    [InlineData(nameof(CallWithoutAwait), "Declare the test as async Task")]
    public void A_mistake_is_named(string test, string words) =>
        Assert.Contains(words, CalmRun.Problem<HttpNetworkTests>(test));

    private static async Task CallUnknownHost(SimulatedCluster cluster) =>
        await Task.WhenAny(cluster.CreateClient().GetAsync("http://tax.invalid/rates"));

    private static async Task CallThrowingFake(SimulatedCluster cluster)
    {
        cluster.Serve("tax", _ => throw new FormatException());
        await cluster.CreateClient().GetAsync("http://tax");
    }

    private static void CallWithoutAwait(SimulatedCluster cluster) =>
        RunServer(cluster, "api").CreateClient().GetAsync("/").Wait();

    private static async Task ChargeOnce(SimulatedCluster cluster, Distinct<int> orders) =>
        Assert.Distinct(await Charge(cluster, orders));

    private static async Task<List<int>> Charge(SimulatedCluster cluster, Distinct<int> orders)
    {
        var charged = new List<int>();
        cluster.Serve("payments", async request =>
        {
            charged.Add(int.Parse(await request.Content!.ReadAsStringAsync()));
            return Text("charged");
        });
        var shop = cluster.Run("shop", host => host.ServeAsync(request =>
            cluster.CreateClient(new() { Retries = true }).PostAsync("http://payments", request.Content)));
        using var client = shop.CreateClient(new() { Retries = true });
        await cluster.SpreadAsync(orders, order => client.PostAsync("/", new StringContent($"{order}")));
        return charged;
    }

    private static SimulatedService RunServer(SimulatedCluster cluster, string name) =>
        cluster.Run(name, host => host.ServeAsync(async _ =>
        {
            await Task.Delay(TimeSpan.FromSeconds(2), host.Time);
            return Text(name);
        }));

    private static HttpResponseMessage Text(string text) => new() { Content = new StringContent(text) };
}
