using System;
using System.Net.Http;
using System.Threading;
using System.Threading.Tasks;

namespace Testbed.Testing.Simulation.Http;

/// <summary>The outermost handler of a client. Applies HttpClient.Timeout in virtual time.</summary>
internal sealed class ClientTimeoutHandler(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    public required TimeSpan Timeout { get; set; }

    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken) =>
        Begin(request, cancellationToken).Limit(token => base.SendAsync(request, token));

    protected override HttpResponseMessage Send(
        HttpRequestMessage request, CancellationToken cancellationToken) => HttpExchange.Wait(
        Begin(request, cancellationToken).Limit(token => Task.FromResult(base.Send(request, token))));

    private ClientDeadline Begin(HttpRequestMessage request, CancellationToken cancellation)
    {
        var deadline = new ClientDeadline(HttpExchange.Caller.Time, Timeout, cancellation);
        request.Options.Set(ClientDeadline.Key, deadline);
        return deadline;
    }
}
