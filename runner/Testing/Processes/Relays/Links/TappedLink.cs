using System;
using System.Collections.Frozen;
using System.Collections.Generic;
using System.IO;
using System.Net.Sockets;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Sim.Faults;

namespace Testbed.Testing.Processes.Relays;

/// <summary>
/// One connection through a relay, with its tap. An <see cref="IOException"/> ends the connection, also when
/// the tap has asked for that.
/// </summary>
internal sealed class TappedLink(Socket client, NetworkAddress address) : IDisposable
{
    private Socket? _server;
    private volatile bool _isDisposed;

    public IServerTap? Tap { get; set; }

    /// <summary>Whether the server takes a changed request in spite of its AWS signature.</summary>
    public bool IgnoresSignatures { get; init; }

    public LinkEnd Client { get; } = new(new NetworkStream(client));

    /// <summary>Set by <see cref="Connect"/>.</summary>
    public LinkEnd Server { get; private set; } = null!;

    /// <summary>Opens a connection to the server, in place of an earlier one.</summary>
    public async Task Connect()
    {
        _server?.Dispose();
        _server = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        await _server.ConnectAsync(address.Host, address.Port);
        Server = new(new NetworkStream(_server));
    }

    /// <inheritdoc cref="LinkEnd.BeginTls"/>
    public Task BeginTlsToServer() => Server.BeginTls(address.Host);

    /// <summary>Returns a side that has unread bytes, or that has ended.</summary>
    public async Task<LinkEnd> NextSender()
    {
        if (!Server.Unread.IsEmpty || !Client.Unread.IsEmpty)
        {
            return Server.Unread.IsEmpty ? Client : Server;
        }
        var sender = await Task.WhenAny(Server.Arrival, Client.Arrival) == Server.Arrival ? Server : Client;
        await sender.Receive();
        return sender;
    }

    /// <summary>Takes a request past the tap, and its response to the client.</summary>
    /// <param name="request">The request as the tap sees it.</param>
    /// <param name="perform">Gets the response. Its argument is null unless the request must fail.</param>
    /// <param name="failAfterEffect">Turns the response into an error, if the request allows that.</param>
    /// <exception cref="EndOfStreamException">The response has ended the connection.</exception>
    public async Task Call(
        ServerRequest request, Func<CallFailure?, Task<ServerReply>> perform,
        Func<ServerReply, ServerReply>? failAfterEffect = null)
    {
        Invariant.Assert(failAfterEffect is not null || !request.CanFailAfterEffect);
        var action = await Begin(request);
        ServerReply reply;
        try
        {
            reply = await perform(action.Kind == ProxyActionKind.Fail && request.CanFail ? action.How : null);
        }
        catch (Exception error) when (error is IOException or SocketException && !_isDisposed)
        {
            await End(request, action, new([], "no response"));
            throw;
        }
        if (await End(request, action, reply) == ProxyActionKind.Fail && request.CanFailAfterEffect)
        {
            reply = failAfterEffect!(reply);
        }
        await Client.Send(reply.Bytes);
        if (reply.EndsConnection)
        {
            throw new EndOfStreamException();
        }
    }

    public async Task<ProxyAction> Begin(ServerRequest request)
    {
        var action = await Tap!.OnRequest(request);
        return action.Kind == ProxyActionKind.LoseRequest
            ? throw new IOException("The request is lost.")
            : action;
    }

    public async Task<ProxyActionKind> End(ServerRequest request, ProxyAction action, ServerReply reply)
    {
        var after = (await Tap!.OnResponse(request, reply)).Kind;
        return after is ProxyActionKind.Pass or ProxyActionKind.Fail
            && action.Kind != ProxyActionKind.LoseResponse
                ? after
                : throw new IOException("The response is lost.");
    }

    public void EndSending(LinkEnd to)
    {
        try
        {
            (to == Client ? client : _server!).Shutdown(SocketShutdown.Send);
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // That side has gone already.
        }
    }

    /// <summary>Leaves the server's side open, so that the tap learns the result of an open call.</summary>
    public void CutClient() => client.Dispose();

    public void Dispose()
    {
        _isDisposed = true;
        client.Dispose();
        _server?.Dispose();
    }
}

/// <summary>A response for the client.</summary>
/// <param name="Bytes">The response.</param>
/// <param name="Failure">Such as "HTTP 503" or "40P01"; null if the server has accepted the request.</param>
internal sealed record ServerReply(byte[] Bytes, string? Failure = null)
{
    /// <summary>The indexes of the items that the server has refused in an accepted request.</summary>
    public IReadOnlySet<int> RefusedItems { get; init; } = FrozenSet<int>.Empty;

    public bool EndsConnection { get; init; }
}
