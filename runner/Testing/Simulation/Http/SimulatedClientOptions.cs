using System;
using System.Collections.Generic;
using System.Linq;
using System.Net.Http;
using Testbed.Testing.Simulation.Http;

namespace Testbed.Testing.Simulation;

/// <summary>The behaviour of a client from <c>CreateClient</c>.</summary>
public sealed record SimulatedClientOptions
{
    /// <summary>
    /// Repeats a request each second after a failure, a timeout, or a status of 408, 429 or 5xx. Gives up
    /// five minutes after the last fault. The server may therefore get a request several times.
    /// </summary>
    public bool Retries { get; init; }

    /// <summary>The virtual time that one attempt may take.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(100);

    public bool AllowAutoRedirect { get; init; } = true;

    public bool UseCookies { get; init; } = true;

    /// <summary>Handlers that each attempt passes, from the outermost to the innermost.</summary>
    public IReadOnlyList<DelegatingHandler> Handlers { get; init; } = [];

    internal HttpClient CreateClient()
    {
        var never = System.Threading.Timeout.InfiniteTimeSpan;
        if (Timeout <= TimeSpan.Zero && Timeout != never)
        {
            throw new InvalidOperationException($"Timeout is {Timeout}; it must be positive or infinite.");
        }
        HttpMessageHandler chain = new SimulatedHttpHandler(
            new SocketsHttpHandler { AllowAutoRedirect = AllowAutoRedirect, UseCookies = UseCookies });
        foreach (var handler in Handlers.Reverse())
        {
            (handler.InnerHandler, chain) = (chain, handler);
        }
        chain = new ClientTimeoutHandler(chain) { Timeout = Timeout };
        return new HttpClient(Retries ? new PersistentHandler(chain) : chain) { Timeout = never };
    }
}
