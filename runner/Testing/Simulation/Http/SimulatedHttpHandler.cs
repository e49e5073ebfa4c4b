using System;
using System.Net.Http;
using System.Reflection;
using System.Threading;
using System.Threading.Tasks;

namespace Testbed.Testing.Simulation.Http;

/// <summary>Takes the place of an HttpClientHandler or SocketsHttpHandler, and obeys its settings.</summary>
internal sealed class SimulatedHttpHandler(HttpMessageHandler real) : DelegatingHandler(real)
{
    private bool _isDisposed;

    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken) => IsOverridden(nameof(SendAsync))
        ? base.SendAsync(request, cancellationToken)
        : HttpConversation.Send(InnerHandler!, request, cancellationToken);

    protected override HttpResponseMessage Send(
        HttpRequestMessage request, CancellationToken cancellationToken) => IsOverridden(nameof(Send))
        ? base.Send(request, cancellationToken)
        : HttpExchange.Wait(HttpConversation.Send(InnerHandler!, request, cancellationToken));

    protected override void Dispose(bool disposing)
    {
        _isDisposed = true;
        base.Dispose(disposing);
    }

    /// <summary>An override must run. Its call of the base method leads to <see cref="HttpShims"/>.</summary>
    private bool IsOverridden(string name)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, InnerHandler!);
        Type[] parameters = [typeof(HttpRequestMessage), typeof(CancellationToken)];
        var method = InnerHandler!.GetType()
            .GetMethod(name, BindingFlags.Instance | BindingFlags.NonPublic, parameters)!;
        return method.Module != typeof(HttpClient).Module && method.GetBaseDefinition() != method;
    }
}
