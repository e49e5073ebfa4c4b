using System;
using System.Net;
using System.Net.Http;
using System.Threading;

namespace Testbed.Testing.Simulation.Http;

/// <summary>The properties of a real HTTP handler that matter without a socket.</summary>
internal sealed record HandlerSettings(
    int RedirectsMax,
    CookieContainer? Cookies,
    DecompressionMethods Decompression,
    ICredentials? Credentials,
    TimeSpan ConnectTimeout)
{
    public static HandlerSettings Of(HttpMessageHandler real) => real switch
    {
        SocketsHttpHandler sockets => new(
            sockets.AllowAutoRedirect ? sockets.MaxAutomaticRedirections : 0,
            sockets.UseCookies ? sockets.CookieContainer : null,
            sockets.AutomaticDecompression,
            sockets.Credentials,
            sockets.ConnectTimeout),
        HttpClientHandler client => new(
            client.AllowAutoRedirect ? client.MaxAutomaticRedirections : 0,
            client.UseCookies ? client.CookieContainer : null,
            client.AutomaticDecompression,
            client.Credentials,
            Timeout.InfiniteTimeSpan),
        _ => throw new ArgumentException($"{real.GetType()} is no handler of .NET.", nameof(real)),
    };
}
