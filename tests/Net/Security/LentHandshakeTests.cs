using System;
using System.Collections.Concurrent;
using System.IO;
using System.Linq;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Net;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Net;

/// <summary>Handshakes of real clients, whose steps a network shard computes.</summary>
public sealed class LentHandshakeTests : IConnectionHost, IAsyncLifetime, IDisposable
{
    private const string Lent = "net.handshake-lent";

    private readonly CountingTrace _trace = new();
    private readonly ConcurrentBag<string?> _signingThreads = [];
    private readonly ManualResetEventSlim _stall = new();
    private readonly X509Certificate2 _certificate = SelfSigned.ForServer("n");
    private TestShard _main = null!;
    private EchoHost _echo = null!;
    private IShard _network = null!;
    private TlsConnection? _accepted;
    private int _port;

    [Fact]
    public async Task A_crowd_logs_in_and_talks()
    {
        var sent = Enumerable.Range(0, 40).Select(static it => (byte)it).ToList();

        var echoed = await Deadline.Of(Task.WhenAll(sent.Select(Echo)));

        Assert.Equal(sent, echoed);
        Assert.Equal(sent.Select(static _ => "shard 1.1"), _signingThreads);
    }

    [Fact]
    public async Task A_close_during_a_step_is_reported_after_it()
    {
        var interrupted = await StallFirstStep();

        await _main.Run(_ => _accepted!.Close(CloseReason.Timeout));
        await Assert.ThrowsAnyAsync<IOException>(() => Deadline.Of(interrupted));
        var closed = await _main.Run(_ => _echo.Sinks[0].Closed);
        Assert.False(closed.IsCompleted);
        _stall.Set();

        Assert.Equal(CloseReason.Timeout, await Deadline.Of(closed));
        Assert.Equal(7, await Deadline.Of(Echo(7)));
    }

    [Fact]
    public async Task The_node_stops_during_a_step()
    {
        var interrupted = await StallFirstStep();

        _main.Host.Stop();
        await Assert.ThrowsAnyAsync<IOException>(() => Deadline.Of(interrupted));
        _stall.Set();

        Assert.Null(await Deadline.Of(_main.Host.Completion));
    }

    async Task IAsyncLifetime.InitializeAsync()
    {
        _main = new TestShard(portable: !OperatingSystem.IsLinux(), trace: _trace);
        _echo = new EchoHost(_main.Host);
        _network = await _main.Run(static it => it.StartNetworkShard()!);
        _port = await _main.Listen(this);
    }

    async Task IAsyncLifetime.DisposeAsync()
    {
        _stall.Set();
        await _main.DisposeAsync();
    }

    public void Dispose()
    {
        _stall.Dispose();
        _certificate.Dispose();
    }

    IShard? IConnectionHost.ShardForHandshake(bool isCrowd) => _network;

    IConnectionSink IConnectionHost.OnOpened(IConnection connection, long token)
    {
        var options = new SslServerAuthenticationOptions
        {
            ServerCertificateSelectionCallback = (_, _) =>
            {
                _signingThreads.Add(Thread.CurrentThread.Name);
                return _certificate;
            },
        };
        _accepted = new(_main.Host, connection, (stream, _) => stream.AuthenticateAsServerAsync(options))
        {
            Host = this,
        };
        _accepted.Start(_echo.OnOpened(_accepted, token));
        return _accepted;
    }

    void IConnectionHost.OnConnectFailed(long token, CloseReason reason) => throw new NotSupportedException();

    /// <summary>Returns the client, whose first step waits on the stalled network shard.</summary>
    private async Task<Task<byte>> StallFirstStep()
    {
        await _main.Run(main => main.SendTo(_network, _stall.Wait));
        var client = Echo(1);
        await Deadline.Of(_trace.Reached(Lent, 1));
        return client;
    }

    private async Task<byte> Echo(byte value)
    {
        using var socket = new TcpClient();
        await socket.ConnectAsync("127.0.0.1", _port);
        await using var stream = new SslStream(
            socket.GetStream(), false, (_, shown, _, _) => _certificate.Equals(shown));
        await stream.AuthenticateAsClientAsync("n");
        await stream.WriteAsync(new[] { value });
        var echoed = new byte[1];
        await stream.ReadExactlyAsync(echoed);
        return echoed[0];
    }
}
