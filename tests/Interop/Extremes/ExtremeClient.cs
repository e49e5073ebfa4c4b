using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Text;
using Testbed.Foundation;
using Testbed.Tests.Engine.Node.Extremes;
using Testbed.Tests.Engine.Node.Security;
using Testbed.Tests.Shared;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Tests.Interop;

/// <summary>
/// Sends extreme requests to all APIs of a node with the listeners of <see cref="PermissionProbe"/>. Some go
/// out on many connections, unfinished or unread. A bystander measures how long other clients wait.
/// </summary>
internal sealed class ExtremeClient : IDisposable
{
    private const int RequestMaxBytes = 100_000_000;
    private const int UnreadMax = 100;
    private const int PollsMax = 20;    // a fetch or a join may rightly wait for days

    private readonly Random _random;
    private readonly OrdinaryValues _ordinary;
    private readonly ExtremeRequests _requests;
    private readonly FrameSocket _bystander;
    private readonly (int Port, ApiKey Api)[] _targets;
    private readonly Queue<FrameSocket> _unread = new();
    private readonly List<(string Request, long WaitMs)> _sent = [];
    private readonly HashSet<ApiKey> _succeeded = [];

    public ExtremeClient(int seed, int port)
    {
        _random = new Random(seed);
        _ordinary = new OrdinaryValues(_random, new NetworkAddress("127.0.0.1", port));
        _requests = new ExtremeRequests(_random, _ordinary, RequestMaxBytes);
        _bystander = new FrameSocket(port);
        _ordinary.Learn(_bystander.Ask<CreateTopicsResponse>(OrdinaryValues.Creation, 7));
        _bystander.Ask<FindCoordinatorResponse>(new FindCoordinatorRequest { Key = "a" }, 3);
        _bystander.Ask<FindCoordinatorResponse>(new FindCoordinatorRequest { Key = "a", KeyType = 1 }, 3);
        _ordinary.Learn(_bystander.Ask<MetadataResponse>(new MetadataRequest(), 12));
        _targets =
        [
            .. ApisOf(port), .. ApisOf(port + KafkaPort.ControllerDistance),
            .. Enumerable.Repeat((port, ApiKey.Produce), 5),
        ];
    }

    public int SucceededApiCount => _succeeded.Count;

    public IEnumerable<string> Report =>
    [
        $"{_sent.Count} requests. Never without an error: "
            + string.Join(' ', _targets.Select(static it => it.Api).Except(_succeeded)),
        .. _sent.OrderByDescending(static it => it.WaitMs).Take(12)
            .Select(static it => $"the bystander waited {it.WaitMs} ms at {it.Request}"),
        .. _sent.TakeLast(4).Select(static it => $"last: {it.Request}"),
    ];

    /// <summary>Sends an extreme request to each API of each listener, or only to the named APIs.</summary>
    public void SendRound(string[]? apis)
    {
        _random.Shuffle(_targets);
        foreach (var (port, api) in _targets.Where(it => apis?.Contains($"{it.Api}") != false))
        {
            var socket = Connect(port);
            foreach (var request in _requests.Conversation(api))
            {
                if (!Ask(socket, request))
                {
                    Leave(socket);
                    socket = Connect(port);
                }
                if (_random.Next(50) == 0)
                {
                    Flood(port, request);
                }
            }
            socket.Dispose();
        }
    }

    public void Dispose()
    {
        _bystander.Dispose();
        _unread.ToList().ForEach(static socket => socket.Dispose());
    }

    private static List<(int, ApiKey)> ApisOf(int port)
    {
        using var socket = new FrameSocket(port);
        var apis = socket.Ask<ApiVersionsResponse>(new ApiVersionsRequest(), 0).ApiKeys
            .Select(static api => (ApiKey)api.ApiKey);

        // A broker serves these without listing them, as long as it has no use for clients' metrics.
        ApiKey[] hidden =
            apis.Contains(ApiKey.Produce) ? [ApiKey.GetTelemetrySubscriptions, ApiKey.PushTelemetry] : [];
        return [.. apis.Union(hidden).Select(api => (port, api))];
    }

    /// <summary>Connects anonymously, or logs in at the next port.</summary>
    private FrameSocket Connect(int port)
    {
        if (_random.Next(2) == 0)
        {
            return new FrameSocket(port);
        }
        var socket = new FrameSocket(port + 1);
        socket.Ask<SaslHandshakeResponse>(new SaslHandshakeRequest { Mechanism = "PLAIN" }, 1);
        var login = new SaslAuthenticateRequest { AuthBytes = Encoding.UTF8.GetBytes(PermissionProbe.Login) };
        socket.Ask<SaslAuthenticateResponse>(login, 1);
        return socket;
    }

    /// <summary>Returns true if the request has got its response.</summary>
    private bool Ask(FrameSocket socket, ExtremeRequest request)
    {
        _sent.Add((request.Text, 0));
        var polls = socket.TrySend(request.Frame) ? PollsMax : 0;
        do
        {
            AskBystander();
        }
        while (polls-- > 0 && !socket.Poll());
        if (polls < 0 || socket.Receive() is not { } response)
        {
            return false;
        }
        if (_ordinary.Learn(request, response))
        {
            _succeeded.Add(request.Api);
        }
        return true;
    }

    private void Flood(int port, ExtremeRequest request)
    {
        var (missingBytes, flood) = (_random.Next(2), new List<FrameSocket>());
        _sent.Add(($"30 times, without {missingBytes} bytes, {request.Text}", 0));
        for (var i = 0; i < 30; i++)
        {
            var socket = new FrameSocket(port);
            socket.TrySend(request.Frame.AsSpan(..^missingBytes), patienceMs: 30);
            flood.Add(socket);
        }
        AskBystander();

        // Unfinished requests would keep the following large ones waiting, so that these test nothing.
        flood.ForEach(missingBytes == 0 ? Leave : static socket => socket.Dispose());
    }

    private void AskBystander()
    {
        var wait = Stopwatch.StartNew();
        _bystander.Ask<ApiVersionsResponse>(new ApiVersionsRequest(), 0);
        _sent[^1] = (_sent[^1].Request, Math.Max(_sent[^1].WaitMs, wait.ElapsedMilliseconds));
    }

    /// <summary>Keeps a connection open for a while, without reading from it.</summary>
    private void Leave(FrameSocket socket)
    {
        _unread.Enqueue(socket);
        if (_unread.Count > UnreadMax)
        {
            _unread.Dequeue().Dispose();
        }
    }
}
