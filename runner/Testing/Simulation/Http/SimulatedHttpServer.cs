using System;
using System.Collections.Generic;
using System.IO;
using System.Net.Http;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Http;

/// <summary>Accepts the HTTP requests of one start of a service, or those of a fake.</summary>
/// <remarks>
/// When a client gives up, the server's RequestAborted is cancelled. Stop waits for running requests until
/// the host's ShutdownTimeout.
/// </remarks>
internal sealed class SimulatedHttpServer : IConnectionHost
{
    private const int ChunkBytesMax = 1 << 20;
    private const int ReadBytes = 4_096;

    // The parts of a body that are written within this time travel together.
    private static readonly TimeSpan FlushPause = TimeSpan.FromMilliseconds(1);

    private readonly ProcessHost _host;
    private readonly Func<WireRequest, CancellationToken, Task<HttpResponseMessage>> _handler;
    private readonly List<Task> _exchanges = [];
    private bool _isStopped;

    /// <param name="host">The server's process.</param>
    /// <param name="handler">Throws <see cref="HttpRequestException"/> to close the connection.</param>
    public SimulatedHttpServer(
        ProcessHost host, Func<WireRequest, CancellationToken, Task<HttpResponseMessage>> handler)
    {
        (_host, _handler) = (host, handler);
        Port = host.Process.Shard.Network.Listen(new NetworkAddress("", 0), this).Port;
    }

    /// <summary>The port in the simulated network. It is unrelated to the ports of URLs.</summary>
    public int Port { get; }

    /// <summary>The addresses at which the program believes it listens.</summary>
    public IReadOnlyList<HttpAddress> Addresses { get; init; } = [];

    public bool IsListening => !_isStopped && _host.Process.IsAlive;

    /// <summary>Refuses new requests. The task ends when the running ones have ended.</summary>
    public Task Stop()
    {
        _isStopped = true;
        return Task.WhenAll(_exchanges);
    }

    public IConnectionSink OnOpened(IConnection connection, long token)
    {
        var wire = new TicketWire(_host);
        _exchanges.RemoveAll(static exchange => exchange.IsCompleted);
        _host.Process.Spawn(() => _exchanges.Add(Exchange(wire)));
        return wire.OnOpened(connection, token);
    }

    public void OnConnectFailed(long token, CloseReason reason) =>
        throw new InvariantException("a server opens no connections");

    /// <summary>The client closes first, because a close by the server could drop the response.</summary>
    private async Task Exchange(TicketWire wire)
    {
        if (_isStopped || await wire.Receive(CancellationToken.None) is not WireRequest request)
        {
            wire.Close();
            return;
        }
        await Task.Delay(TimeSpan.FromMilliseconds(request.DelayMs), _host.Time, CancellationToken.None);
        using var aborted = new CancellationTokenSource();
        var responding = Respond(wire, request, aborted.Token);
        await wire.Receive(CancellationToken.None);
        if (request.DelayMs > 0)
        {
            // A late request gets a moment to take effect, even if its client has given up.
            await Task.Delay(FlushPause, _host.Time, CancellationToken.None);
        }
        if (!responding.IsCompleted)
        {
            await aborted.CancelAsync();
        }
        await responding;
    }

    private async Task Respond(TicketWire wire, WireRequest request, CancellationToken aborted)
    {
        var route = $"{request.Method} {request.Uri.AbsolutePath}";
        var (target, words) = (ServiceCalls.Route(route), $"received {route}{request.Excerpt}");
        var call = _host.Calls.Begin(
            new ServiceCall(_host, ServiceCallKind.HttpServe, target, words) { Body = request.Body });
        try
        {
            var response = await _handler(request, aborted);
            _ = response.Content.Headers.ContentLength;    // adds the header if the length is known
            var headers = new HeaderLines(response.Headers, response.Content.Headers);
            await foreach (var chunk in Chunks(response, aborted))
            {
                if (call is null)
                {
                    wire.Send(chunk);
                    continue;
                }
                call.End($"{(int)response.StatusCode} {response.ReasonPhrase}");
                call = null;
                wire.Send(new WireResponse(
                    response.StatusCode, response.ReasonPhrase, request.Version, headers, chunk));
            }
        }
        catch (Exception error) when (error is HttpRequestException or IOException
            || (error is OperationCanceledException && aborted.IsCancellationRequested))
        {
            call?.End("aborted");
            wire.Close();
        }
        catch (Exception error)
        {
            _host.Process.OnException(error);
        }
    }

    private async IAsyncEnumerable<WireChunk> Chunks(
        HttpResponseMessage response, [EnumeratorCancellation] CancellationToken aborted)
    {
        if (response.Content is not StreamContent)
        {
            // A fake may return the same response again, so its content must stay readable.
            var bytes = await response.Content.ReadAsByteArrayAsync(aborted);
            yield return new WireChunk(bytes, new HeaderLines(response.TrailingHeaders));
            yield break;
        }
        await using var body = await response.Content.ReadAsStreamAsync(aborted);
        var (buffer, unsent) = (new byte[ReadBytes], new List<byte>());
        for (var count = -1; count != 0; unsent.AddRange(buffer.AsSpan(0, count)))
        {
            var read = body.ReadAsync(buffer, aborted).AsTask();
            if (!read.IsCompleted || unsent.Count >= ChunkBytesMax)
            {
                await Task.Delay(FlushPause, _host.Time, aborted);
            }
            if (!read.IsCompleted || unsent.Count >= ChunkBytesMax)
            {
                yield return new WireChunk([.. unsent], null);
                unsent.Clear();
            }
            count = await read;
        }
        yield return new WireChunk([.. unsent], new HeaderLines(response.TrailingHeaders));
    }
}
