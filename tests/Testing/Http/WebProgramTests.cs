using System;
using System.Collections.Generic;
using System.Linq;
using System.Net;
using System.Net.Http;
using System.Threading.Tasks;
using Testbed.Testing.Simulation;
using WebProbe;
using Xunit;

namespace Testbed.Tests.Testing;

/// <summary>Compiled programs as HTTP servers and clients.</summary>
public sealed class WebProgramTests
{
    [Fact]
    public async Task Each_kind_of_client_sees_what_it_sees_with_sockets_and_Kestrel()
    {
        await using var site = ProbeSite.Create();
        site.Urls.Add("http://127.0.0.1:0");
        await site.StartAsync();
        var real = await ClientTour.Run(new Uri(site.Urls.Single()));
        var simulated = new List<string>();

        CalmRun.Passes<Tour>(nameof(Tour.Run), simulated);

        Assert.Contains("resilient: OK from /every-third  []", real);
        Assert.Equal(real.Count, simulated.Count);
        Assert.All(real.Zip(simulated), pair => Assert.Equal(pair.First, pair.Second));
    }

    [ClusterProperty(MaxTest = 1, Brokers = 1)]
    public async Task Protected_data_outlives_a_crash_behind_a_redirect_to_https(SimulatedCluster cluster)
    {
        var site = cluster.RunProgram<ProbeProgram>("site", new() { Arguments = ["secure"] });
        using var client = cluster.CreateClient();
        using var response = await client.GetAsync("http://secure.test:8080/protect?text=Ada");
        Assert.StartsWith("https://secure.test:8443/", $"{response.RequestMessage!.RequestUri}");
        var secret = await response.Content.ReadAsStringAsync();

        site.Kill();
        site.Start();

        Assert.Equal("Ada", await client.GetStringAsync($"https://site/unprotect?text={secret}"));
    }

    [ClusterProperty(MaxTest = 1, Brokers = 1)]
    public async Task A_stop_waits_for_requests_until_the_shutdown_timeout(SimulatedCluster cluster)
    {
        var site = RunSite(cluster);
        using var client = site.CreateClient();
        var (slow, endless) = (client.GetAsync("wait?ms=20000"), client.GetAsync("wait?ms=-1"));
        cluster.RunFor(TimeSpan.FromSeconds(1));
        var start = cluster.Elapsed;

        site.Stop();

        Assert.InRange((cluster.Elapsed - start).TotalSeconds, 29, 31);
        Assert.Equal(HttpStatusCode.OK, (await slow).StatusCode);
        await Assert.ThrowsAsync<HttpRequestException>(() => endless);
    }

    private static SimulatedService RunSite(SimulatedCluster cluster) =>
        cluster.RunProgram<ProbeProgram>("site", new() { Arguments = ["site", "http://site.test:8080"] });

    private sealed class Tour(List<string> lines)
    {
        public void Run(SimulatedCluster cluster)
        {
            var options = new ProgramOptions { Arguments = ["tour", "http://site.test:8080"] };
            var tour = cluster.RunProgram<ProbeProgram>("tour", options);
            RunSite(cluster);
            cluster.RunUntil(() => !tour.IsRunning);
            lines.AddRange(tour.Output);
        }
    }
}
