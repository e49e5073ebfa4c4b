using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Net.Http;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Sim;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Stage;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Http;

/// <summary>The name service and load balancer of a run.</summary>
internal sealed class HttpRoutes(World world, IReadOnlyList<IRunService> all)
{
    private const long StartPatienceMs = 60_000;

    private static readonly TimeSpan LookupPause = TimeSpan.FromMilliseconds(100);

    private readonly List<HttpSite> _sites = [];

    public static HttpRoutes Of(PartSet parts) => parts.Get<HttpRoutes>();

    public HttpSite SiteOf(IRunService service) =>
        _sites.Find(site => site.Service == service) ?? Add(new HttpSite(service.Machine, service));

    public HttpSite SiteOf(ProcessHost host) => SiteOf(
        host.Service ?? throw new InvalidOperationException(
            "Only a service can listen for HTTP. In the test, use cluster.Serve or cluster.RunProgram."));

    public HttpSite AddFake(ProcessHost host, string address)
    {
        var parsed = HttpAddress.Parse(address);
        return _sites.Exists(site => site.Given.Contains(parsed))
            ? throw new ArgumentException($"{parsed} has a server already.", nameof(address))
            : Add(new HttpSite(host.Process.Shard.Id.Node, null) { Given = { parsed } });
    }

    /// <summary>A fake or a service with the request's address wins over the schema registry.</summary>
    public bool IsForRegistry(ProcessHost caller, HttpRequestMessage request) =>
        SimulatedRegistry.Takes(request) && !HasServer(caller, request.RequestUri!);

    public bool HasServer(ProcessHost caller, Uri uri) => Find(caller, HttpAddress.Of(uri)).Count > 0;

    /// <summary>
    /// Chooses the machine for a URL. If none has that address, a service's request fails as a firewall
    /// would make it, and a request of the test fails the run.
    /// </summary>
    public async Task<HttpSite> Resolve(ProcessHost caller, Uri uri, CancellationToken cancellation)
    {
        var address = HttpAddress.Of(uri);
        var sites = Find(caller, address);
        var place = sites.Count == 0 && caller.Calls.IsOfTest
            ? CodePlace.Of(new StackTrace(fNeedFileInfo: true))
            : "";
        var limit = caller.Calls.IsOfTest ? world.Now.PlusMs(StartPatienceMs) : world.Now.PlusMs(1);

        // The test waits for a start. A service waits only for those that start together with it.
        while (world.Now < limit && IsExpected(sites))
        {
            await Task.Delay(LookupPause, caller.Time, cancellation);
            sites = Find(caller, address);
        }
        if (sites.Count > 0)
        {
            var ready = sites.FindAll(static site => site.IsListening) is [_, ..] some ? some : sites;
            return ready[caller.Process.Shard.Random("load balancer").Below(ready.Count)];
        }
        if (IsExpected(sites) && world.Now < caller.Aimed.AllEndAt.PlusMs(StartPatienceMs))
        {
            throw HttpFailures.NotConnected(uri, SocketError.ConnectionRefused);
        }
        var name = uri.IsDefaultPort ? address.Host : $"{address}";
        var words = $"{caller.Name} sent a request to {uri.Scheme}://{uri.Authority}, but nothing in the "
            + $"test has that address. Add a fake with cluster.Serve(\"{name}\", ...), or give a service "
            + $"the address with ServesAt(\"{name}\"). A schema registry is at cluster.SchemaRegistryUrl.";
        if (caller.Calls.IsOfTest)
        {
            caller.Process.Scheduler.OnEscape(words, place);
        }
        caller.Journal.Tally.Suspicions.Add(words);
        caller.Journal.Add(caller, EntryKind.Call, $"could not reach the unknown host {name}");
        await Task.Delay(LookupPause, caller.Time, cancellation);    // the caller may retry without a pause
        throw HttpFailures.NotConnected(uri, SocketError.HostNotFound);
    }

    private bool IsExpected(List<HttpSite> sites) => sites.Count == 0
        ? _sites.Exists(static site => site.MayAddAddress)
        : sites.Exists(static site => site.IsStarting) && !sites.Exists(static site => site.IsListening);

    private List<HttpSite> Find(ProcessHost caller, HttpAddress address)
    {
        var services = all.Select(SiteOf).ToList();
        var anyPort = address with { Port = null };
        List<HttpSite>[] byPriority =
        [
            _sites.FindAll(site => site.Given.Contains(address)),
            _sites.FindAll(site => site.Given.Contains(anyPort)),
            services.FindAll(site => HttpAddress.OfName(site.Service!.Name) == anyPort),
            services.FindAll(site => address.IsLocal && site.Service!.Host == caller && site.Binds(address)),
            services.FindAll(site => site.Binds(address)),
        ];
        return Array.Find(byPriority, static sites => sites.Count > 0) ?? [];
    }

    private HttpSite Add(HttpSite site)
    {
        _sites.Add(site);
        return site;
    }
}
