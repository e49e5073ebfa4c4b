using System;
using System.Net.Http;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Testing.Simulation.Matching;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Http;

/// <summary>
/// Connects a program's HTTP clients to the simulated network. A client is changed at its use, and not at its
/// creation, because a container creates clients by reflection.
/// </summary>
internal static class HttpShims
{
    [FiltersArgument("self", "System.Net.Http.HttpClient::Send*|Get*Async|Post*|Put*|Patch*|Delete*")]
    [FiltersArgument("self", "System.Net.Http.HttpMessageInvoker::Send*")]
    [FiltersArgument("client", "System.Net.Http.Json.HttpClientJsonExtensions::*")]
    public static object? BeforeRequest(object? value)
    {
        if (value is HttpClient client)
        {
            TimeoutOf(client);
        }
        if (value is HttpMessageInvoker invoker)
        {
            PrivateFields.SetHandler(invoker, Simulated(PrivateFields.HandlerOf(invoker)));
        }
        return value;
    }

    /// <summary>A handler may create its inner handler during its first request.</summary>
    [FiltersArgument("self", "System.Net.Http.DelegatingHandler::Send*")]
    public static object BeforeInnerHandler(object handler) => Simulated((HttpMessageHandler)handler);

    [FiltersResult("System.Net.Http.DelegatingHandler::get_InnerHandler")]
    public static HttpMessageHandler? Original(HttpMessageHandler? handler) =>
        (handler as SimulatedHttpHandler)?.InnerHandler ?? handler;

    [Replaces(typeof(HttpClient))]
    public static TimeSpan get_Timeout(HttpClient self) => TimeoutOf(self).Timeout;

    [Replaces(typeof(HttpClient))]
    public static void set_Timeout(HttpClient self, TimeSpan value)
    {
        var handler = TimeoutOf(self);
        self.Timeout = value;    // checks the value, and that no request was sent
        (handler.Timeout, self.Timeout) = (value, Timeout.InfiniteTimeSpan);
    }

    [Replaces(typeof(HttpClientHandler))]
    public static Task<HttpResponseMessage> BaseSendAsync(
        HttpClientHandler self, HttpRequestMessage request, CancellationToken cancellationToken) =>
        HttpConversation.Send(self, request, cancellationToken);

    [Replaces(typeof(HttpClientHandler))]
    public static HttpResponseMessage BaseSend(
        HttpClientHandler self, HttpRequestMessage request, CancellationToken cancellationToken) =>
        HttpExchange.Wait(HttpConversation.Send(self, request, cancellationToken));

    private static ClientTimeoutHandler TimeoutOf(HttpClient client)
    {
        if (PrivateFields.HandlerOf(client) is not ClientTimeoutHandler handler)
        {
            handler = new ClientTimeoutHandler(PrivateFields.HandlerOf(client)) { Timeout = client.Timeout };
            client.Timeout = Timeout.InfiniteTimeSpan;
            PrivateFields.SetHandler(client, handler);
        }
        return handler;
    }

    /// <summary>Replaces the end of a chain of handlers if it would open sockets.</summary>
    private static HttpMessageHandler Simulated(HttpMessageHandler handler)
    {
        if (handler is DelegatingHandler { InnerHandler: { } inner } outer and not SimulatedHttpHandler
            && Simulated(inner) is var simulated && simulated != inner)
        {
            outer.InnerHandler = simulated;
        }
        return handler is HttpClientHandler or SocketsHttpHandler
            ? new SimulatedHttpHandler(handler)
            : handler;
    }
}
