using System;
using System.IO;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Testbed.Runner.Monitoring;

namespace Testbed.Runner.Web;

/// <summary>Checks each HTTP request of a node, and passes it to the code for its path.</summary>
internal sealed class WebRequests(WebSettings settings, NodeMonitor monitor, ILogger logger) : IDisposable
{
    /// <summary>A form on another site cannot send this header, so it cannot change anything.</summary>
    private const string OwnHeader = "X-Testbed-Console";
    private const string Policy = "default-src 'self'; base-uri 'none'; frame-ancestors 'none'";

    private readonly WebLogin _login = new(settings, monitor);
    private readonly RunPages _runs = new();
    private readonly Lazy<PrometheusPage> _prometheus = new(() => new PrometheusPage(monitor.Meters.Meter));

    public async Task Handle(HttpContext http)
    {
        http.Response.Headers.ContentSecurityPolicy = Policy;
        http.Response.Headers.XContentTypeOptions = "nosniff";
        http.Response.Headers.CacheControl = "no-store";
        try
        {
            await Route(new WebCall(http));
        }
        catch (Exception) when (http.RequestAborted.IsCancellationRequested)
        {
            // The client has gone, so no response is needed.
        }
        catch (Exception error) when (error is CommandException or BadHttpRequestException)
        {
            await Fail(http, (error as BadHttpRequestException)?.StatusCode ?? 422, error.Message);
        }
        catch (Exception error)
        {
            logger.Say(LogLevel.Error, "http-failed", $"{http.Request.Path} has failed: {error}");
            await Fail(http, 500, "the request has failed; the node's log has the cause");
        }
    }

    public void Dispose()
    {
        _login.Dispose();
        _runs.Dispose();
    }

    private static async Task Fail(HttpContext http, int status, string message)
    {
        if (http.Response.HasStarted)
        {
            http.Abort();    // otherwise a partial export would look complete
            return;
        }
        http.Response.StatusCode = status;
        await new WebCall(http).Respond(new { error = message });
    }

    private Task Route(WebCall call) => (call.Method, call.Path) switch
    {
        ("GET", "/health/live") => Health(call, needsReady: false),
        ("GET", "/health/ready") => Health(call, needsReady: true),
        // Prometheus reaches other machines by any name.
        (_, var path) when (path != "/metrics" || settings.IsLoopback) && !settings.Allows(call.Host) =>
            throw WebCall.Refusal(403, $"add {call.Host} to http.allowed.hosts to use the node by that name"),
        ("GET", "/metrics") => Metrics(call),
        _ when !settings.HasConsole =>
            throw WebCall.Refusal(404, "this node serves only /metrics, /health/live and /health/ready"),
        ("POST", _) when !call.Http.Request.Headers.ContainsKey(OwnHeader) =>
            throw WebCall.Refusal(403, $"a POST needs the header {OwnHeader}"),
        ("POST", _) or (_, "/api/reset") when settings.IsReadOnly =>
            throw WebCall.Refusal(403, "this console is read-only (http.console=read-only)"),
        ("GET", "/api/about") => call.Respond(new { readOnly = settings.IsReadOnly }),
        ("GET", "/api/node") => Node(call),
        ("POST", "/api/run") => Run(call),
        ("GET", "/run") => _runs.Show(call),
        _ when PageOf(call) is { } page => AsUser(call, page),
        ("GET", _) => Asset(call),
        _ => throw WebCall.Refusal(404, "there is no such page"),
    };

    private Func<ClientSession, Task>? PageOf(WebCall call) => (call.Method, call.Path) switch
    {
        ("GET", "/api/cluster") => it => new ClusterPages(call, it).Overview(),
        ("GET", "/api/quorum") => it => new ClusterPages(call, it).Quorum(),
        ("GET", "/api/disks") => it => new ClusterPages(call, it).Disks(),
        ("GET", "/api/settings") => it => new ClusterPages(call, it).Settings(),
        ("POST", "/api/settings") => it => new ClusterPages(call, it).ChangeSetting(),
        ("GET", "/api/topics") => it => new TopicPages(call, it).List(),
        ("POST", "/api/topics") => it => new TopicPages(call, it).Create(),
        ("GET", "/api/partitions") => it => new TopicPages(call, it).Partitions(),
        ("GET", "/api/messages") => it => new MessagePages(call, it).Find(),
        ("GET", "/api/exportable") => it => new MessagePages(call, it).CheckExport(),
        ("GET", "/api/export") => it => new MessagePages(call, it).Export(),
        ("POST", "/api/messages") => it => new MessagePages(call, it).Import(),
        ("POST", "/api/copy") => it => new MessagePages(call, it).Copy(),
        ("GET", "/api/groups") => it => new GroupPages(call, it).List(),
        ("GET", "/api/group") => it => new GroupPages(call, it).Describe(settings.IsReadOnly),
        ("GET", "/api/reset") => it => new GroupPages(call, it).Preview(),
        ("POST", "/api/reset") => it => new GroupPages(call, it).Reset(),
        _ => null,
    };

    private async Task AsUser(WebCall call, Func<ClientSession, Task> page)
    {
        if (await Read() is { Status: { IsServing: false } status })
        {
            throw WebCall.Refusal(503, $"node {status.Id} does not serve clients, because {status.NotReady}");
        }
        await _login.AsUser(call, page);
    }

    /// <summary>Needs no login, so that probes work. Outside loopback it reveals only the verdict.</summary>
    private async Task Health(WebCall call, bool needsReady)
    {
        var problem = await monitor.Read(isComplete: false) is not { } reading ? "it does not respond"
            : needsReady || monitor.Last is not null ? reading.NotReady
            : null;
        var verdict = needsReady ? "ready" : "live";
        call.Http.Response.StatusCode = problem is null ? 200 : 503;
        var reason = settings.IsLoopback ? $": {problem}" : "";
        await call.Respond("text/plain", problem is null ? $"{verdict}\n" : $"not {verdict}{reason}\n");
    }

    private async Task Metrics(WebCall call)
    {
        await _login.RequireOperator(call, isOpenOnLoopback: true);
        var page = _prometheus.Value;
        if (!await monitor.Meters.Refresh())
        {
            throw NoResponse();
        }
        await call.Respond("text/plain; version=0.0.4", page.Write());
    }

    private async Task Node(WebCall call)
    {
        await _login.RequireOperator(call, isOpenOnLoopback: true);
        var reading = await Read();
        await call.Respond(new
        {
            id = reading.Status.Id.Value,
            version = ProgramVersion.Text,
            reading.NotReady,
            reading.Problems,
        });
    }

    private async Task Run(WebCall call)
    {
        await _login.RequireOperator(call, isOpenOnLoopback: false);
        await _runs.Record(call);
    }

    private async Task<NodeReading> Read() => await monitor.Read(isComplete: false) ?? throw NoResponse();

    private static BadHttpRequestException NoResponse() => WebCall.Refusal(503, "the node does not respond");

    private static async Task Asset(WebCall call)
    {
        var name = call.Path == "/" ? "/index.html" : call.Path;
        await using var asset = typeof(WebRequests).Assembly.GetManifestResourceStream($"Web{name}")
            ?? throw WebCall.Refusal(404, "there is no such page");
        call.Http.Response.ContentType = Path.GetExtension(name) switch
        {
            ".js" => "text/javascript; charset=utf-8",
            ".css" => "text/css; charset=utf-8",
            ".svg" => "image/svg+xml",
            _ => "text/html; charset=utf-8",
        };
        await asset.CopyToAsync(call.Http.Response.Body, call.Cancel);
    }
}
