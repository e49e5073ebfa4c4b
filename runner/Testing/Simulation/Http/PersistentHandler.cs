using System;
using System.Net;
using System.Net.Http;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Foundation;

namespace Testbed.Testing.Simulation.Http;

/// <summary>Repeats a request until a server has answered it, as a patient user would.</summary>
internal sealed class PersistentHandler(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    private const long PatienceMs = 300_000;    // after the last fault

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var host = HttpExchange.Caller;
        var start = host.World.Now;
        await (request.Content?.LoadIntoBufferAsync(cancellationToken) ?? Task.CompletedTask);
        while (true)
        {
            var isLast = host.World.Now.MsSince(Instant.Max(start, host.Aimed.AllEndAt)) > PatienceMs;
            try
            {
                var response = await base.SendAsync(request, cancellationToken);
                await response.Content.LoadIntoBufferAsync(cancellationToken);
                if (isLast || !IsTransient(response.StatusCode))
                {
                    return response;
                }
                response.Dispose();
            }
            catch (Exception error) when (!isLast
                && error is HttpRequestException or { InnerException: TimeoutException })
            {
                // The server may or may not have handled the request.
            }
            await Task.Delay(Pause, host.Time, cancellationToken);
        }
    }

    protected override HttpResponseMessage Send(
        HttpRequestMessage request, CancellationToken cancellationToken) =>
        HttpExchange.Wait(SendAsync(request, cancellationToken));

    private static bool IsTransient(HttpStatusCode status) => (int)status is 408 or 429 or >= 500;
}
