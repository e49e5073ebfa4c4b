using System;
using System.Collections.Generic;
using System.Linq;
using System.Net;
using System.Net.Http;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Http;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Puts ASP.NET Core's TestServer in the place of Kestrel, and on the simulated network.</summary>
internal sealed class ProgramWebServer
{
    private const string Web = "Microsoft.AspNetCore";
    private const string ServerInterface = $"{Web}.Hosting.Server.IServer";
    private const string DefaultUrl = "http://localhost:5000";

    private static readonly ConditionalWeakTable<object, ProgramWebServer> ByTestServer = [];
    private static readonly Action<ILogger, Exception> LogUnhandled = LoggerMessage.Define(
        LogLevel.Error, new(13, "ApplicationError"), "An unhandled exception was thrown by the application.");

    private readonly IServiceProvider _services;
    private readonly object _testServer;
    private readonly ICollection<string> _urls;
    private SimulatedHttpServer? _server;

    private ProgramWebServer(IServiceProvider services)
    {
        _services = services;
        var features =
            LateBound.TypeOf("Microsoft.Extensions.Features", $"{Web}.Http.Features.FeatureCollection").New();
        var feature =
            LateBound.TypeOf($"{Web}.Hosting", $"{Web}.Hosting.Server.Features.ServerAddressesFeature").New();
        features.CallMethod("set_Item", feature.GetType().GetInterface("IServerAddressesFeature"), feature);
        _urls = (ICollection<string>)feature.CallMethod("get_Addresses")!;
        _testServer =
            LateBound.TypeOf($"{Web}.TestHost", $"{Web}.TestHost.TestServer").New(services, features);

        // Reading Kestrel's own option would run the program's code that loads certificates.
        _testServer.CallMethod("set_AllowSynchronousIO", true);
        ByTestServer.Add(_testServer, this);
    }

    public static void ReplaceKestrel(IServiceCollection services)
    {
        for (var index = 0; index < services.Count; index++)
        {
            if (services[index] is { ServiceType: { FullName: ServerInterface } type })
            {
                services[index] =
                    ServiceDescriptor.Singleton(type, static all => new ProgramWebServer(all)._testServer);
            }
        }
    }

    [FiltersArgument("self", $"{ServerInterface}::StartAsync")]
    public static object BeforeStart(object server)
    {
        if (ByTestServer.TryGetValue(server, out var web))
        {
            web.Listen(ProgramProcess.Current.Host);
        }
        return server;
    }

    /// <summary>Waits for the running requests until the host's ShutdownTimeout, as Kestrel does.</summary>
    [Intercepts($"{ServerInterface}::StopAsync")]
    public static object? Stop(MethodBase method, object? self, object?[] arguments) =>
        ByTestServer.TryGetValue(self!, out var web) && web._server is { } server
            ? Task.WhenAny(server.Stop().WaitAsync((CancellationToken)arguments[0]!))
            : method.Invoke(self, BindingFlags.DoNotWrapExceptions, null, arguments, null);

    private void Listen(ProcessHost host)
    {
        var configuration = _services.GetRequiredService(LateBound.TypeOf(
            $"{ProgramSettings.Library}.Abstractions", $"{ProgramSettings.Library}.IConfiguration"));
        var sections = configuration.CallMethod("GetSection", "Kestrel:Endpoints")!.CallMethod("GetChildren");
        var urls = ((IEnumerable<object>)sections!)
            .Select(static endpoint => endpoint.CallMethod("get_Item", "Url")).OfType<string>().ToList();
        urls = urls.Count > 0 ? urls : [.. _urls.DefaultIfEmpty(DefaultUrl)];
        _urls.Clear();
        urls.ForEach(_urls.Add);
        _server = new SimulatedHttpServer(host, Handle)
        {
            Addresses = [.. urls.Select(HttpAddress.OfListener).OfType<HttpAddress>()],
        };
        HttpRoutes.Of(host.Parts).SiteOf(host).Add(_server);
    }

    private async Task<HttpResponseMessage> Handle(WireRequest request, CancellationToken aborted)
    {
        Action<object> describe = context =>
        {
            var connection = context.CallMethod("get_Connection")!;
            var (high, low) = Math.DivRem(request.ClientNode, 256);
            connection.CallMethod("set_RemoteIpAddress", new IPAddress([10, 0, (byte)high, (byte)low]));
            connection.CallMethod("set_LocalPort", request.Uri.Port);

            // TestServer splits lists into several values, whereas Kestrel keeps each line as it is.
            var headers = context.CallMethod("get_Request")!.CallMethod("get_Headers")!;
            var strings = headers.GetType().GetProperty("Item")!.PropertyType;
            foreach (var (name, values) in request.Headers.ByName)
            {
                headers.CallMethod("set_Item", name, strings.New([values]));
            }
        };
        var handler = (HttpMessageHandler)_testServer.CallMethod("CreateHandler", describe)!;
        using var invoker = new HttpMessageInvoker(handler);
        try
        {
            return await invoker.SendAsync(request.ToMessage(), aborted);
        }
        catch (Exception error) when (aborted.IsCancellationRequested
            || error is OperationCanceledException { Message: "The application aborted the request." })
        {
            throw new HttpRequestException(error.Message, error);
        }
        catch (Exception error)
        {
            var loggers = _services.GetRequiredService<ILoggerFactory>();
            LogUnhandled(loggers.CreateLogger($"{Web}.Server.Kestrel"), error);
            return new HttpResponseMessage(error.GetType().Name == "BadHttpRequestException"
                ? (HttpStatusCode)(int)error.CallMethod("get_StatusCode")!
                : HttpStatusCode.InternalServerError);
        }
    }
}
