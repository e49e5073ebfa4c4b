using System;
using System.IO;
using System.Net;
using System.Net.Http;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Http;

/// <summary>Creates the exceptions that .NET's own HTTP handler throws, and failed responses.</summary>
/// <remarks>
/// What the client sees:
/// <list type="bullet">
/// <item>If the server's process is down: HttpRequestException with SocketError.ConnectionRefused.</item>
/// <item>If the server dies during the request, or the response is lost: HttpRequestException with an
/// IOException. The request may have taken effect.</item>
/// <item>In a partition, pause, power cut or delay: a late response, or TaskCanceledException with a
/// TimeoutException.</item>
/// </list>
/// </remarks>
internal static class HttpFailures
{
    /// <summary>Longer than the default of HttpClient.Timeout.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(110);

    /// <summary>Fails a request that has not reached its handler, as a server or its proxy would.</summary>
    public static async Task<HttpResponseMessage> Answer(
        HttpRequestMessage request, DueFailure failure, TimeProvider time, CancellationToken cancellation)
    {
        await Task.Delay(failure.How == CallFailure.TimedOut ? Silence : failure.After, time, cancellation);
        var status = failure.How switch
        {
            CallFailure.Refused => throw NotConnected(request.RequestUri!, SocketError.ConnectionRefused),
            CallFailure.TimedOut => throw NotConnected(request.RequestUri!, SocketError.TimedOut),
            CallFailure.Throttled => HttpStatusCode.TooManyRequests,
            CallFailure.Unavailable => HttpStatusCode.ServiceUnavailable,
            _ => HttpStatusCode.InternalServerError,
        };
        var response = new HttpResponseMessage(status)
        {
            RequestMessage = request, Version = request.Version,
        };
        if (status == HttpStatusCode.TooManyRequests)
        {
            response.Headers.RetryAfter = new(TimeSpan.FromSeconds(1));
        }
        return response;
    }

    public static HttpRequestException NotConnected(Uri uri, SocketError code)
    {
        var cause = new SocketException((int)code);
        var kind = code == SocketError.HostNotFound
            ? HttpRequestError.NameResolutionError
            : HttpRequestError.ConnectionError;
        return new HttpRequestException(kind, $"{cause.Message} ({uri.Host}:{uri.Port})", cause);
    }

    public static HttpRequestException NoResponse(CloseReason reason)
    {
        var cause = Broken(reason);
        var kind = (cause as HttpIOException)?.HttpRequestError ?? HttpRequestError.Unknown;
        return new HttpRequestException(kind, "An error occurred while sending the request.", cause);
    }

    public static IOException Broken(CloseReason reason)
    {
        var reset = new SocketException((int)SocketError.ConnectionReset);
        return reason == CloseReason.Remote
            ? new HttpIOException(HttpRequestError.ResponseEnded, "The response ended prematurely.")
            : new IOException($"Unable to read data from the transport connection: {reset.Message}.", reset);
    }

    public static TaskCanceledException ConnectTimeout() => new(
        "The operation was canceled.",
        new TimeoutException("A connection could not be established within the configured ConnectTimeout."));

    public static TaskCanceledException Timeout(TimeSpan timeout, Exception cause) => new(
        "The request was canceled due to the configured HttpClient.Timeout of "
            + $"{timeout.TotalSeconds} seconds elapsing.",
        new TimeoutException(cause.Message, cause));
}
