using System;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Sim.Faults;
using Testbed.Testing.Processes.Relays;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>The exact bytes on both sides of a relay.</summary>
public sealed class ProtocolRelayTests : IDisposable
{
    private const string Post = "POST /orders/17 HTTP/1.1\r\nContent-Length: 2\r\n\r\n{}";
    private const string Ok = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";
    private const string Chunks = "Transfer-Encoding: chunked\r\n\r\n1;a\r\n{\r\n1\r\n}\r\n0\r\nA: b\r\n\r\n";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ScriptedRelay _tap;
    private readonly RawPeer _client;
    private readonly RawPeer _server;

    public ProtocolRelayTests()
    {
        _listener.Start();
        _tap = new(new("127.0.0.1", ((IPEndPoint)_listener.LocalEndpoint).Port));
        _client = Connect();
        Deadline.BlockUntil(_listener.Pending, isPending => isPending);
        _server = new(_listener.AcceptTcpClient());
    }

    [Theory]
    [InlineData(Post, Ok, "POST /orders/17 {}", "ok")]
    [InlineData("PUT / HTTP/1.1\r\n" + Chunks, "HTTP/1.1 409 No\r\n" + Chunks, "PUT / {}", "HTTP 409")]
    [InlineData("HEAD / HTTP/1.1\r\n\r\n", "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n", "HEAD /", "ok")]
    [InlineData("DELETE /a HTTP/1.0\n\n", "HTTP/1.1 204\r\n\r\n", "DELETE /a", "ok")]
    public async Task HTTP_passes_unchanged(string request, string response, string shown, string result)
    {
        await _client.Send(request + Post);
        await _server.Expect(request);
        await _server.Pass(response, _client);
        await _server.Expect(Post);
        await _server.Pass(Ok, _client);

        Assert.Equal([shown, "POST /orders/17 {}"], _tap.Requests.Select(it => it.Shown));
        Assert.Equal([result, "ok"], _tap.Results);
        Assert.Equal("POST /orders/*", _tap.Requests.Last().Shape);
    }

    [Theory]
    [InlineData("")]
    [InlineData("Content-Length: 9000000\r\n")]
    public async Task A_large_response_arrives_although_the_server_closes(string header)
    {
        var response = $"HTTP/1.0 200 OK\r\n{header}\r\n{new string('a', 9_000_000)}";
        await _client.Pass(Post, _server);
        var received = _client.Rest();
        await _server.Send(response);
        _server.Dispose();

        Assert.Equal(response, await received);
    }

    [Fact]
    public async Task A_client_that_expects_100_gets_it_once()
    {
        const string Head = "PUT / HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n";
        const string Continue = "HTTP/1.1 100 Continue\r\n\r\n";
        await _client.Send(Head);
        await _client.Expect(Continue);
        await _client.Send("{}");
        await _server.Expect(Head + "{}");
        await _server.Send(Continue + Ok);
        await _client.Expect(Ok);

        Assert.Equal("{}", Encoding.UTF8.GetString(_tap.Requests.Last().Http!.Body.Span));
    }

    [Theory]
    [InlineData("Error", "500 Internal Server Error")]
    [InlineData("Unavailable", "503 Service Unavailable")]
    [InlineData("Throttled", "429 Too Many Requests\r\nRetry-After: 1")]
    public async Task A_refused_request_never_reaches_the_server(string how, string start)
    {
        _tap.Plan("POST", ProxyActionKind.Fail, Enum.Parse<CallFailure>(how));
        await _client.Send(Post);

        Assert.StartsWith($"HTTP/1.1 {start}\r\n", await _client.Rest());
        Assert.Equal("", await _server.Rest());
        Assert.Equal([$"HTTP {start[..3]}"], _tap.Results);
    }

    [Theory]
    [InlineData(Post)]
    [InlineData("INCR a\r\n")]
    public async Task A_lost_request_reaches_no_server(string request)
    {
        _tap.Plan("", ProxyActionKind.LoseRequest);
        await _client.Send(request);

        Assert.Equal(("", ""), (await _client.Rest(), await _server.Rest()));
    }

    [Theory]
    [InlineData(Post)]
    [InlineData("INCR a\r\n")]
    public async Task A_lost_response_reaches_only_the_tap(string request)
    {
        _tap.Plan("", ProxyActionKind.LoseResponse);
        await _client.Pass(request, _server);
        await _server.Send(Ok);

        Assert.Equal("", await _client.Rest());
        Assert.Equal(["ok"], _tap.Results);
    }

    [Fact]
    public async Task An_outage_cuts_and_refuses_but_the_tap_learns_the_open_result()
    {
        using var stop = new CancellationTokenSource();
        await _client.Pass(Post, _server);
        _ = _tap.Relay.Outage(600_000, stop.Token);
        await _tap.Relay.Outage(1, stop.Token);

        Assert.Throws<SocketException>(Connect);
        Assert.Equal("", await _client.Rest());
        await _server.Send(Ok);
        await _server.Rest();
        Assert.Equal(["ok"], _tap.Results);
        await stop.CancelAsync();
    }

    [Fact]
    public async Task The_port_works_again_after_an_outage()
    {
        await _tap.Relay.Outage(1, CancellationToken.None);
        using RawPeer client = Connect(), server = new(await _listener.AcceptTcpClientAsync());
        await client.Pass(Post, server);

        Assert.True(await _tap.Relay.IsServerUp(60_000, CancellationToken.None));
    }

    [Theory]
    [InlineData("*2\r\n$4\r\nINCR\r\n$1\r\na\r\n", "Unknown INCR INCR")]
    [InlineData("GET /key\r\n", "Unknown 10 bytes ")]
    [InlineData("PRI * HTTP/2.0\r\n\r\n", "Http2 18 bytes ")]
    [InlineData("\0\0\0\u0001", "Unknown 4 bytes ")]
    [InlineData("\u0016\u0003\u0001", "Encrypted 3 bytes ")]
    public async Task Other_protocols_pass_in_turns(string request, string seen)
    {
        for (var turn = 0; turn < 2; turn++)
        {
            await _client.Pass(request, _server);
            await _server.Pass("+", _client);
        }

        Assert.Equal([seen, seen], _tap.Requests.Select(it => $"{it.Protocol} {it.Shown} {it.Shape}"));
        Assert.DoesNotContain(_tap.Requests, it => it.CanFail);
    }

    [Fact]
    public async Task A_server_may_speak_first()
    {
        await _server.Pass("220 mail\r\n", _client);
        await _client.Pass("HELO", _server);

        Assert.Equal("4 bytes", Assert.Single(_tap.Requests).Shown);
    }

    [Fact]
    public async Task Bytes_pass_after_an_upgrade()
    {
        await _client.Pass("GET / HTTP/1.1\r\nUpgrade: websocket\r\n\r\n", _server);
        await _server.Pass("HTTP/1.1 101 Switching\r\n\r\nhello", _client);
        await _client.Pass("PO", _server);

        Assert.Equal(["GET /", "2 bytes"], _tap.Requests.Select(it => it.Shown));
    }

    public void Dispose()
    {
        _client.Dispose();
        _server.Dispose();
        _tap.Dispose();
        _listener.Dispose();
    }

    private RawPeer Connect() => new(new("127.0.0.1", _tap.Relay.Address.Port));
}
