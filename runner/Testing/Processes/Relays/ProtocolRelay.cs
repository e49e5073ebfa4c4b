using System;
using System.Collections.Generic;
using System.IO;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Foundation;

namespace Testbed.Testing.Processes.Relays;

/// <summary>
/// Passes the service's connections on to a TCP server, and shows their requests to a tap. It recognizes the
/// protocol of each connection by the first bytes.
/// </summary>
internal sealed class ProtocolRelay : IDisposable
{
    private const int ReopenMs = 50;

    private readonly NetworkAddress _server;
    private readonly Func<Socket, IServerTap?> _tapOf;
    private readonly TlsChoice _tls;
    private readonly Lock _lock = new();
    private readonly List<TappedLink> _links = [];

    /// <summary>Null during an outage, and after the end.</summary>
    private Gate? _gate;
    private int _outageCount;
    private bool _isDisposed;

    /// <param name="server">The real server.</param>
    /// <param name="port">The relay's port, or 0 for a free one.</param>
    /// <param name="tapOf">Gets each accepted socket. Without a tap, the bytes pass unchanged.</param>
    /// <exception cref="SocketException">The port is in use.</exception>
    public ProtocolRelay(NetworkAddress server, int port, Func<Socket, IServerTap?> tapOf)
    {
        (_server, _tapOf, _tls) = (server, tapOf, new TlsChoice(server));
        lock (_lock)
        {
            _gate = new Gate(new(PortReservation.Host, port), OnAccepted);
            Address = new(PortReservation.Host, _gate.Port);
        }
    }

    public NetworkAddress Address { get; }

    /// <inheritdoc cref="TappedLink.IgnoresSignatures"/>
    public bool IgnoresSignatures { get; init; }

    /// <summary>
    /// Whether a login has failed after this relay had declined TLS. The caller must then discard the run
    /// and repeat it. All later connections to the server keep their TLS, so this happens only once.
    /// </summary>
    public bool HasDeclinedNeededTls => _tls.WasWrong;

    public async Task<bool> IsServerUp(long timeoutMs, CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(TimeSpan.FromMilliseconds(timeoutMs));
        using var probe = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await probe.ConnectAsync(_server.Host, _server.Port, limit.Token);
            return true;
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            stop.ThrowIfCancellationRequested();
            return false;
        }
    }

    /// <summary>Cuts all connections before it returns, and refuses new ones for this time.</summary>
    public async Task Outage(long ms, CancellationToken stop)
    {
        lock (_lock)
        {
            if (ms > 0)
            {
                _outageCount++;
                CloseGate();
            }
            Array.ForEach([.. _links], static link => link.CutClient());
        }
        for (var waitMs = ms; waitMs > 0; waitMs = TryEndOutage() ? 0 : ReopenMs)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(waitMs), stop);
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _tls.EndTrial();
            CloseGate();
            Array.ForEach([.. _links], static link => link.Dispose());
        }
    }

    private void CloseGate()
    {
        _gate?.Dispose();
        _gate = null;
    }

    private bool TryEndOutage()
    {
        lock (_lock)
        {
            try
            {
                _gate = _outageCount == 1 && !_isDisposed ? new Gate(Address, OnAccepted) : null;
                _outageCount--;
                return true;
            }
            catch (SocketException)
            {
                return false;    // an outgoing connection has the port for a moment
            }
        }
    }

    private void OnAccepted(Socket client) => _ = Task.Run(() => Relay(client));

    private async Task Relay(Socket client)
    {
        client.Blocking = true;    // NetworkStream requires it, also for asynchronous use
        using var link = new TappedLink(client, _server) { IgnoresSignatures = IgnoresSignatures };
        try
        {
            lock (_lock)
            {
                ObjectDisposedException.ThrowIf(_gate is null, this);
                _links.Add(link);
            }
            link.Tap = _tapOf(client);
            await link.Connect();
            var rest = link.Tap is null ? ServerProtocol.Unknown : await Follow(link);
            await new OpaqueDialogue(link, rest).Follow();
        }
        catch (EndOfStreamException)
        {
            link.EndSending(link.Client);    // otherwise a reset may drop the end of the last response
        }
        catch (Exception error) when (error is IOException or InvalidDataException
            or SocketException or ObjectDisposedException or OperationCanceledException)
        {
            // The client sees the end of its connection.
        }
        finally
        {
            lock (_lock)
            {
                _links.Remove(link);
            }
        }
    }

    /// <summary>Follows a known protocol as far as possible, and says what the remaining bytes are.</summary>
    private async Task<ServerProtocol> Follow(TappedLink link)
    {
        if (await link.NextSender() == link.Server)
        {
            return MySqlLogin.IsGreeting(link.Server.Unread)
                ? await new MySqlDialogue(link, _tls).Follow()
                : ServerProtocol.Unknown;
        }
        if (MongoDialogue.IsStart(link.Client.Unread))
        {
            await new MongoDialogue(link).Follow();
            return ServerProtocol.Unknown;
        }
        if (await PostgresStartup.IsNext(link.Client))
        {
            return await new PostgresDialogue(link, _tls).Follow();
        }
        await new HttpDialogue(link).Follow();
        return link.Client.Unread switch
        {
            [0x16, 3, ..] => ServerProtocol.Encrypted,
            var bytes when bytes.StartsWith("PRI * HTTP/2"u8) => ServerProtocol.Http2,
            _ => ServerProtocol.Unknown,
        };
    }
}
