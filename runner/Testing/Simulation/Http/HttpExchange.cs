using System;
using System.IO;
using System.Net.Http;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Http;

/// <summary>Sends one request over the simulated network, and receives its response.</summary>
internal sealed class HttpExchange(ProcessHost host, HttpRequestMessage request, HandlerSettings settings)
{
    private const long KernelConnectMs = 127_000;    // Linux gives up after six repeated SYNs
    private const long TimeoutMsMin = 100;           // an earlier cancellation is no timeout

    // A client may retry without a pause, so a refusal must let time pass.
    private static readonly TimeSpan RefusalTime = TimeSpan.FromMilliseconds(20);

    private readonly Uri _uri = request.RequestUri!;

    /// <summary>The process that runs the calling code. A handler may be shared by several.</summary>
    public static ProcessHost Caller
    {
        get
        {
            var host = ProcessHost.Of(ServiceProcess.Current) ?? throw new InvalidOperationException(
                "A simulated HttpClient works only inside the simulation. Declare the test as async Task.");
            host.Process.Enter();
            return host;
        }
    }

    /// <summary>Blocks the calling fiber, for the synchronous methods of a handler or stream.</summary>
    public static T Wait<T>(Task<T> task) => Caller.Process.Wait(task);

    public async Task<HttpResponseMessage> Send(CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        host.Calls.Failures.OnUsed(ClientFailures.Http);
        var routes = HttpRoutes.Of(host.Parts);
        var site =
            routes.IsForRegistry(host, request) ? null : await routes.Resolve(host, _uri, cancellation);
        var message = await Serialize(cancellation);
        var route = $"{request.Method} {_uri.Authority}{_uri.AbsolutePath}";
        var (target, words) = (ServiceCalls.Route(route), $"sent {route}{message.Excerpt}");
        var call = host.Calls.Begin(new ServiceCall(host, ServiceCallKind.Http, target, words)
        {
            IsToRegistry = site is null,
            MayFail = site is not null && !host.Calls.IsOfTest,
            Body = message.Body,
        });

        // A delay hits either the request or the response.
        if (call.DelayMs > 0 && host.Process.Shard.Random("late requests").Chance(1, 2))
        {
            (message, call.DelayMs) = (message with { DelayMs = call.DelayMs }, 0);
        }
        var wire = new TicketWire(host) { First = message };
        WireResponse head;
        try
        {
            if (call.IsStuck)
            {
                await Task.Delay(Timeout.Infinite, cancellation);
            }
            if (call.Failure is { } failure)
            {
                var refusal = await HttpFailures.Answer(request, failure, host.Time, cancellation);
                call.End($"{(int)refusal.StatusCode} {refusal.ReasonPhrase}");
                return refusal;
            }
            site ??= await RegistrySite(cancellation);
            head = await Transfer(wire, site, call, cancellation);
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
        {
            wire.Close();
            if (host.World.Now.MsSince(call.BeganAt) >= TimeoutMsMin)
            {
                host.Calls.Failures.OnFailed(ClientFailures.Http);
            }
            call.End(error is OperationCanceledException ? "gave up waiting"
                : wire.WasOpened ? "no response" : "no connection");
            throw;
        }
        var response = ToMessage(head, wire);
        call.End($"{(int)head.Status} {head.Reason}");
        return response;
    }

    private async Task<HttpSite> RegistrySite(CancellationToken cancellation)
    {
        if (SimulatedRegistry.Of(host.Parts).Choose(host) is { } instance)
        {
            return instance.Site;
        }
        await Task.Delay(RefusalTime, host.Time, cancellation);
        throw HttpFailures.NotConnected(_uri, SocketError.ConnectionRefused);
    }

    /// <summary>Does not buffer the content, so a stream can be sent only once, as with a socket.</summary>
    private async Task<WireRequest> Serialize(CancellationToken cancellation)
    {
        using var body = new MemoryStream();
        if (request.Content is { } content)
        {
            _ = content.Headers.ContentLength;    // adds the header if the length is known
            await content.CopyToAsync(body, cancellation);
        }
        var headers = new HeaderLines(request.Headers, request.Content?.Headers);
        if (settings.Cookies is { } jar && VirtualCookies.Header(jar, _uri, host.Time) is [_, ..] cookies)
        {
            headers.Add("Cookie", cookies);
        }
        var (bytes, node) = (request.Content is null ? null : body.ToArray(), host.Process.Shard.Id.Node);
        return new WireRequest(request.Method, _uri, request.Version, headers, bytes, node.Value);
    }

    private async Task<WireResponse> Transfer(
        TicketWire wire, HttpSite site, ServiceCall call, CancellationToken cancellation)
    {
        var (shard, connectMs) = (host.Process.Shard, Timeouts.Ms(settings.ConnectTimeout));
        var address = new NetworkAddress(host.World.Node(site.Machine).Host, site.PortFor(_uri));
        shard.Network.Connect(address, wire, 0, shard.Now.PlusMs(Math.Min(connectMs, KernelConnectMs)));
        var message = await wire.Receive(cancellation);
        await Task.Delay(TimeSpan.FromMilliseconds(call.DelayMs), host.Time, cancellation);
        return message switch
        {
            WireResponse when call.LosesResponse => throw HttpFailures.NoResponse(CloseReason.Remote),
            WireResponse response => response,
            WireClosed(var reason) when wire.WasOpened => throw HttpFailures.NoResponse(reason),
            WireClosed(CloseReason.Timeout) when connectMs < KernelConnectMs =>
                throw HttpFailures.ConnectTimeout(),
            WireClosed(CloseReason.Timeout) => throw HttpFailures.NotConnected(_uri, SocketError.TimedOut),
            _ => throw HttpFailures.NotConnected(_uri, SocketError.ConnectionRefused),
        };
    }

    private HttpResponseMessage ToMessage(WireResponse head, TicketWire wire)
    {
        var response = new HttpResponseMessage(head.Status)
        {
            ReasonPhrase = head.Reason, Version = head.Version, RequestMessage = request,
        };
        var first = request.Method == HttpMethod.Head ? new WireChunk([], new HeaderLines()) : head.Chunk;
        response.Content = new StreamContent(new ResponseBody(wire, response, first));
        head.Headers.CopyTo(response.Headers, response.Content);
        if (settings.Cookies is { } jar && response.Headers.TryGetValues("Set-Cookie", out var cookies))
        {
            VirtualCookies.Store(jar, _uri, cookies, host.Time);
        }
        return response;
    }
}
