using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Testbed.Node.Registry;
using Testbed.Operations;
using Testbed.Operations.Sessions;
using Testbed.Server.Monitoring;

namespace Testbed.Server.Web;

/// <summary>Checks each HTTP request of a node, and passes it to the code for its path.</summary>
internal sealed class WebRequests(WebSettings settings, NodeMonitor monitor, ILogger logger) : IDisposable
{
    /// <summary>A form on another site cannot send this header, so it cannot change anything.</summary>
    private const string OwnHeader = "X-Testbed-Console";
    private const string Policy = "default-src 'self'; base-uri 'none'; frame-ancestors 'none'";

    private static readonly Dictionary<string, Handler> Handlers = new(StringComparer.Ordinal)
    {
        ["GET /health/live"] = static (web, call, _) => web.Health(call, needsReady: false),
        ["GET /health/ready"] = static (web, call, _) => web.Health(call, needsReady: true),
        ["GET /metrics"] = static (web, call, login) => web.Metrics(call, login),
        ["GET /"] = static (_, call, _) => Asset(call),
        ["GET /api/about"] = static (web, call, _) =>
            call.Respond(new { readOnly = web.Settings.IsReadOnly, importBytesMax = WebLimits.ImportBytes }),
        ["GET /api/node"] = static (web, call, login) => web.Node(call, login),
        ["GET /api/user"] = static (_, call, login) => login.ShowUser(call),
        ["GET /api/sign-out"] = static (_, call, _) => WebLogin.SignOut(call),
        ["POST /api/run"] = static (web, call, login) => web.Run(call, login),
        ["GET /run"] = static (web, call, login) => web.ShowRun(call, login),
        ["GET /api/cluster"] = Page(static (call, it) => new ClusterPages(call, it).Overview()),
        ["GET /api/quorum"] = Page(static (call, it) => new ClusterPages(call, it).Quorum()),
        ["GET /api/disks"] = Page(static (call, it) => new ClusterPages(call, it).Disks()),
        ["GET /api/reassignments"] = Page(static (call, it) => new ClusterPages(call, it).Reassignments()),
        ["GET /api/settings"] = Page(static (call, it) => new SettingPages(call, it).List()),
        ["POST /api/settings"] = Page(static (call, it) => new SettingPages(call, it).Change()),
        ["GET /api/topics"] = Page(static (call, it) => new TopicPages(call, it).List()),
        ["POST /api/topics"] = Page(static (call, it) => new TopicPages(call, it).Create()),
        ["GET /api/partitions"] = Page(static (call, it) => new TopicPages(call, it).Partitions()),
        ["POST /api/partitions"] = Page(static (call, it) => new TopicPages(call, it).AddPartitions()),
        ["GET /api/sizes"] = Page(static (call, it) => new TopicSizePage(call, it).List()),
        ["POST /api/delete-topic"] = Page(static (call, it) => new TopicPages(call, it).Delete()),
        ["POST /api/delete-records"] = Page(static (call, it) => new TopicPages(call, it).DeleteRecords()),
        ["GET /api/messages"] = Messages(static it => it.Find()),
        ["GET /api/exportable"] = Messages(static it => it.CheckExport()),
        ["GET /api/export"] = Messages(static it => it.Export()),
        ["POST /api/messages"] = Jobs(static it => it.Import(), hasBody: true),
        ["POST /api/copy"] = Jobs(static it => it.Copy()),
        ["GET /api/jobs"] = Jobs(static it => it.List()),
        ["GET /api/refused"] = Jobs(static it => it.Refusals()),
        ["POST /api/stop-job"] = Jobs(static it => it.Stop()),
        ["POST /api/encode"] = Messages(static it => it.Encode()),
        ["GET /api/subjects"] = static (web, call, login) => SubjectsPage.List(call, login, web._sessions),
        ["GET /api/groups"] = Page(static (call, it) => new GroupPages(call, it).List()),
        ["GET /api/group"] = static (web, call, login) =>
            web.AsUser(call, login, it => new GroupPages(call, it).Describe(web.Settings.IsReadOnly)),
        ["GET /api/reset"] = Page(static (call, it) => new GroupPages(call, it).Preview()),
        ["POST /api/reset"] = Transfer(static (call, it) => new GroupPages(call, it).Reset()),
        ["GET /api/lags"] = Page(static (call, it) => new GroupPages(call, it).Lags()),
        ["POST /api/delete-group"] = Page(static (call, it) => new GroupPages(call, it).Delete()),
        ["GET /api/transactions"] = Page(static (call, it) => new TransactionPages(call, it).List()),
        ["POST /api/abort"] = Page(static (call, it) => new TransactionPages(call, it).Abort()),
        ["GET /api/acls"] = Page(static (call, it) => new AccessPages(call, it).Acls()),
        ["POST /api/acls"] = Page(static (call, it) => new AccessPages(call, it).AddAcls()),
        ["POST /api/delete-acl"] = Page(static (call, it) => new AccessPages(call, it).DeleteAcl()),
        ["GET /api/users"] = Page(static (call, it) => new AccessPages(call, it).Users()),
        ["POST /api/users"] = static (web, call, login) =>
            web.AsUser(call, login, it => new AccessPages(call, it).ChangeUser(web.Settings.ScramMechanisms)),
        ["GET /api/quotas"] = Page(static (call, it) => new AccessPages(call, it).Quotas()),
        ["POST /api/quotas"] = Page(static (call, it) => new AccessPages(call, it).ChangeQuota()),
    };

    private readonly WebSessions _sessions = new();
    private readonly RecordJobs _jobs = new(logger);
    private readonly RunPages _runs = new(monitor.Program);
    private readonly Lazy<PrometheusPage> _prometheus = new(() => new PrometheusPage(monitor.Meters.Meter));
    private int _runningCount;

    private delegate Task Handler(WebRequests web, WebCall call, WebLogin login);

    /// <summary>The method and path of every route. Any other GET asks for a file of the console.</summary>
    public static IEnumerable<string> Routes => Handlers.Keys;

    private WebSettings Settings => settings;

    public async Task Handle(HttpContext http)
    {
        CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;    // until this method returns
        http.Response.Headers.ContentSecurityPolicy = Policy;
        http.Response.Headers.XContentTypeOptions = "nosniff";
        http.Response.Headers.CacheControl = "no-store";
        try
        {
            await Route(new WebCall(http));
        }
        catch (Exception error) when (
            http.RequestAborted.IsCancellationRequested || error is ConnectionResetException)
        {
            // The client has gone, so no response is needed.
        }
        catch (Exception error) when (error is CommandException or BadHttpRequestException)
        {
            await Fail(http, WebCall.StatusOf(error), error.Message);
        }
        catch (Exception error) when (error.GetBaseException() is OutOfMemoryException)
        {
            await Fail(http, 503, "the node is at the limit of its memory; try again, or give it more");
        }
        catch (Exception error)
        {
            logger.Say(LogLevel.Error, "http-failed", $"{http.Request.Path} has failed: {error}");
            await Fail(http, 500, "the request has failed; the node's log has the cause");
        }
    }

    public void Dispose()
    {
        _jobs.Dispose();
        _sessions.Dispose();
        _runs.Dispose();
        if (_prometheus.IsValueCreated)
        {
            _prometheus.Value.Dispose();
        }
    }

    private async Task Fail(HttpContext http, int status, string message)
    {
        if (http.Response.HasStarted)
        {
            logger.Say(LogLevel.Warning, "http-failed", $"{http.Request.Path} was cut off: {message}");
            http.Abort();    // otherwise a partial export would look complete
            return;
        }
        var call = new WebCall(http);
        status = status == 422 && IsOfRegistry(call) ? 503 : status;    // clients retry only after 5xx
        http.Response.StatusCode = status;
        await (IsOfRegistry(call)
            ? RegistryEndpoint.Send(call, RegistryResponse.Error((RestError)status, message))
            : call.Respond(new { error = message }));
    }

    private bool IsOfRegistry(WebCall call) => settings.IsOnlyRegistry || RegistryCore.Owns(call.Path);

    private static Handler Page(Func<WebCall, ClientSession, Task> page) =>
        (web, call, login) => web.AsUser(call, login, it => page(call, it));

    private static Handler Transfer(Func<WebCall, ClientSession, Task> page) => (web, call, login) =>
    {
        call.IsTransfer = true;
        return Page(page)(web, call, login);
    };

    private static Handler Messages(Func<MessagePages, Task> page) => (web, call, login) =>
        Transfer((_, it) => page(new MessagePages(call, it, new(call, login))))(web, call, login);

    private static Handler Jobs(Func<JobPages, Task> page, bool hasBody = false) =>
        async (web, call, login) =>
    {
        call.IsTransfer = hasBody;
        await web.RequireServing();
        await page(new JobPages(call, login, web._jobs));
    };

    private async Task Route(WebCall call)
    {
        var login = new WebLogin(settings.Now(monitor.Node!), monitor.Node!, _sessions);
        var handler = Handlers.GetValueOrDefault($"{call.Method} {call.Path}");
        if (handler is not null && call.Path.StartsWith("/health/", StringComparison.Ordinal))
        {
            call.Connection.IdleSinceMs = Environment.TickCount64;
            await handler(this, call, login);
            return;
        }
        login.RequireCertificate(call);
        try
        {
            call.Connection.IdleSinceMs = long.MaxValue;
            await (Refusal(call, Interlocked.Increment(ref _runningCount)) is var (status, message)
                ? throw WebCall.Refusal(status, message)
                : IsOfRegistry(call)
                    ? RegistryEndpoint.Serve(call, login, _sessions, monitor.Program?.Version)
                : handler?.Invoke(this, call, login) ?? Asset(call));
        }
        finally
        {
            Interlocked.Decrement(ref _runningCount);
            call.Connection.IdleSinceMs = Environment.TickCount64;
        }
    }

    private (int, string)? Refusal(WebCall call, int runningCount) => (call.Method, call.Path) switch
    {
        _ when runningCount > WebLimits.Requests =>
            (503, $"the node is at its limit of {WebLimits.Requests} HTTP requests at a time; try again"),
        _ when call.Path.Length + call.Http.Request.QueryString.Value?.Length > WebLimits.UrlBytes =>
            (414, $"the URL is longer than the limit of {WebLimits.UrlBytes} bytes; {WebLimits.Advice}"),
        // Prometheus reaches other machines by any name.
        (_, var path) when (path != "/metrics" || settings.IsLoopback) && !settings.Allows(call.Host) =>
            (403, $"add {call.Host} to http.allowed.hosts to use the node by that name"),
        ("GET", "/metrics") => null,
        _ when IsOfRegistry(call) => settings.HasConsole || !settings.RegistryFollowsConsole ? null
            : (404, "this node has no console and no registry; set schema.registry=on on a broker"),
        _ when !settings.HasConsole =>
            (404, "this node serves only /metrics, /health/live and /health/ready"),
        ("POST", _) when !call.Http.Request.Headers.ContainsKey(OwnHeader) =>
            (403, $"a POST needs the header {OwnHeader}"),
        ("POST", _) or (_, "/api/reset") when settings.IsReadOnly =>
            (403, "this console is read-only (http.console=read-only)"),
        _ => null,
    };

    private async Task AsUser(WebCall call, WebLogin login, Func<ClientSession, Task> page)
    {
        await RequireServing();
        await login.AsUser(call, page);
    }

    private async Task RequireServing()
    {
        if (await Read() is { Status: { IsServing: false } status })
        {
            throw WebCall.Refusal(503, $"node {status.Id} does not serve clients, because {status.NotReady}");
        }
    }

    /// <summary>Needs no login, so that probes work. Only an open node on loopback gives a reason.</summary>
    private async Task Health(WebCall call, bool needsReady)
    {
        var problem = await monitor.Read(isComplete: false) is not { } reading ? "it does not respond"
            : needsReady || monitor.Last is not null ? reading.NotReady
            : null;
        var verdict = needsReady ? "ready" : "live";
        call.Http.Response.StatusCode = problem is null ? 200 : 503;
        var reason = settings is { IsLoopback: true, IsOpen: true } ? $": {problem}" : "";
        await call.Respond("text/plain", problem is null ? $"{verdict}\n" : $"not {verdict}{reason}\n");
    }

    /// <summary>On loopback, anyone gets the series that name no topic or group.</summary>
    private async Task Metrics(WebCall call, WebLogin login)
    {
        await (settings.IsLoopback ? Task.CompletedTask : login.RequireOperator(call));
        var hasNames = !settings.IsLoopback || await login.IsOperator(call);
        var page = _prometheus.Value;
        if (!await monitor.Meters.Refresh())
        {
            throw NoResponse();
        }
        await call.Respond("text/plain; version=0.0.4", page.Write(hasNames));
    }

    private async Task Node(WebCall call, WebLogin login)
    {
        await login.RequireOperator(call);
        var reading = await Read();
        await call.Respond(new
        {
            id = reading.Status.Id.Value,
            version = monitor.Program?.Version ?? "embedded",
            reading.NotReady,
            Problems = reading.Findings.Select(static it => new { it.Kind, it.Words, it.Fix }),
            shards = (monitor.Node?.ShardLoads ?? []).Select(static it =>
                new { it.Index, it.Load, longestTurnMs = (long)it.LongestTurn.TotalMilliseconds }),
        });
    }

    private async Task Run(WebCall call, WebLogin login)
    {
        await login.RequireOperator(call);
        await _runs.Record(call);
    }

    private async Task ShowRun(WebCall call, WebLogin login)
    {
        await login.RequireOperator(call);
        await _runs.Show(call);
    }

    private async Task<NodeReading> Read() => await monitor.Read(isComplete: false) ?? throw NoResponse();

    private static BadHttpRequestException NoResponse() => WebCall.Refusal(503, "the node does not respond");

    private static async Task Asset(WebCall call)
    {
        var name = call.Path == "/" ? "/index.html" : call.Path;
        await using var asset =
            (call.Method == "GET" ? typeof(WebCall).Assembly.GetManifestResourceStream($"Web{name}") : null)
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
