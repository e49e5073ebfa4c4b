using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Programs;
using Testbed.Testing.Simulation.Servers;

namespace Testbed.Testing.Simulation.Sockets;

/// <summary>A program's end of a connection to a bridged server. It reports requests as calls.</summary>
/// <param name="host">The program.</param>
/// <param name="product">The product whose client library has created the socket.</param>
internal sealed class SimulatedSocket(ProcessHost host, ServerProduct product)
{
    private const long KernelConnectMs = 127_000;    // Linux gives up after six repeated SYNs

    private readonly ByteQueue _received = new();
    private readonly ByteQueue _unframed = new();
    private readonly Queue<CarriedMessage> _arrived = [];
    private readonly List<ServiceCall> _calls = [];    // those without a response
    private TaskCompletionSource _changed = new();
    private BridgedHello? _hello;
    private BridgedServer? _server;
    private IRequestFramer? _framer;
    private TicketWire? _wire;
    private SocketState _state;
    private bool _isDelivering;

    /// <summary>The values of the socket's properties, by name.</summary>
    public Dictionary<string, object?> Properties { get; } = new()
    {
        [nameof(Socket.Blocking)] = true,
        [nameof(Socket.ReceiveTimeout)] = 0,
        [nameof(Socket.SendTimeout)] = 0,
        [nameof(Socket.ReceiveBufferSize)] = ushort.MaxValue + 1,
        [nameof(Socket.SendBufferSize)] = ushort.MaxValue + 1,
        [nameof(Socket.ProtocolType)] = ProtocolType.Tcp,
        [nameof(Socket.AddressFamily)] = AddressFamily.InterNetwork,
        [nameof(Socket.SocketType)] = SocketType.Stream,
        [nameof(Socket.LocalEndPoint)] = new IPEndPoint(IPAddress.Loopback, 0),
        [nameof(Socket.RemoteEndPoint)] = null,
    };

    /// <summary>Why the connection has failed; Success if it is open, or was closed in order.</summary>
    public SocketError Error { get; private set; }

    public int Available => _received.Count;

    public bool IsConnected => _state == SocketState.Open;

    public bool IsReadable => Available > 0 || HasEnded;

    private bool HasConnectEnded => _state != SocketState.Unopened;

    private bool WasOpened => _state is SocketState.Open or SocketState.Closed;

    private bool HasEnded => _state is SocketState.Failed or SocketState.Closed;

    /// <summary>Returns 0, so that it can complete a SocketAsyncEventArgs.</summary>
    public async Task<int> Connect(EndPoint to, CancellationToken cancellation)
    {
        host.Process.Enter();
        var servers = BridgedServers.Of(host.Parts);
        var address = servers.AddressOf(to, product);
        _server = servers.Find(address, product);
        if (_server is null)
        {
            var others = CallWords.List(servers.All.Where(one => one.Product == product)
                .Select(static one => one.Address));
            var advice = others is ""
                ? "no server there. Add this line"
                : $"it only at {others}. Correct that address, or for a further server add this line";
            Refusals.Fail($"connected to {product.Name} at {address}, but the test has {advice}:\n\n"
                + $"    cluster.{product.Call}(\"{address}\");\n");
        }
        (Properties[nameof(Socket.RemoteEndPoint)], _framer) = (to, _server.NewFramer());
        _hello = new BridgedHello(host, address);
        _wire = new TicketWire(host) { First = _hello, Handler = Queue };
        host.Process.Ended += OnGone;
        var shard = host.Process.Shard;
        shard.Network.Connect(_server.Listener, _wire, 0, shard.Now.PlusMs(KernelConnectMs));
        while (!HasConnectEnded)
        {
            await _changed.Task.WaitAsync(cancellation);
        }
        return WasOpened ? 0 : throw new SocketException((int)Error);
    }

    /// <summary>Blocks the fiber. Returns false after the timeout, which is negative for none.</summary>
    public bool WaitForConnect(long timeoutMs) => host.Process.WaitUntil(() => HasConnectEnded, timeoutMs);

    /// <inheritdoc cref="WaitForConnect"/>
    public bool WaitForBytes(long timeoutMs) => host.Process.WaitUntil(() => IsReadable, timeoutMs);

    public void OnKeepAlive() => BridgedServers.Of(host.Parts).KeptAlive.Add((host, product));

    public int Write(ReadOnlySpan<byte> bytes)
    {
        host.Process.Enter();
        if (Error != SocketError.Success || !WasOpened)
        {
            throw Failure(WasOpened ? Error : SocketError.NotConnected);
        }
        _unframed.Add(bytes);
        List<BridgedRequest> requests = [];
        while (!HasEnded && _framer!.Take(_unframed) is { } request)
        {
            if (request.Refusal is { } words)
            {
                Refusals.Fail(words);
            }
            if (request.IsWork)
            {
                host.Calls.Failures.OnUsed(product.Name);
            }
            request.Call = request.Access is { } access ? Begin(access) : null;
            requests.Add(request);
        }
        if (requests.Count > 0)
        {
            _wire!.Send(new BridgedRequests(requests));
        }
        return bytes.Length;
    }

    public int Read(Span<byte> buffer) =>
        WaitForBytes(Properties[nameof(Socket.ReceiveTimeout)] is int ms and > 0 ? ms : -1)
            ? Take(buffer)
            : throw Failure(SocketError.TimedOut);

    public async Task<int> Read(Memory<byte> buffer, CancellationToken cancellation)
    {
        host.Process.Enter();
        cancellation.ThrowIfCancellationRequested();
        while (!IsReadable)
        {
            await _changed.Task.WaitAsync(cancellation);
        }
        return Take(buffer.Span);
    }

    public void Close()
    {
        if (host.Calls.IsLive && host.Process.Scheduler.IsUnderControl && !HasEnded)
        {
            Queue(new BridgedEnd(SocketError.OperationAborted));
        }
    }

    private static IOException Failure(SocketError error)
    {
        var cause = new SocketException((int)error);
        return new IOException($"The transport connection has failed: {error}.", cause);
    }

    private ServiceCall Begin(DataAccess access)
    {
        var kind = access.IsCommit ? ServiceCallKind.ServerCommit : ServiceCallKind.ServerCommand;
        var call = new ServiceCall(host, kind, access.Target, access.Words)
        {
            Access = access, Server = _server, MayFail = access.MayFail,
        };
        host.Aimed.Races.OnBegun(call, access);
        host.Calls.Begin(call);
        if (HasEnded)
        {
            call.End(ServiceCall.NoResponse);
        }
        else
        {
            _calls.Add(call);
        }
        return call;
    }

    private int Take(Span<byte> buffer)
    {
        if (Available == 0 && Error != SocketError.Success)
        {
            throw Failure(Error);
        }
        var bytes = _received.Take(Math.Min(Available, buffer.Length));
        bytes.CopyTo(buffer);
        return bytes.Length;
    }

    private void Queue(CarriedMessage message) => host.Process.Spawn(() => Deliver(message));

    /// <summary>A fault may hold up the end of a call. Later responses must not overtake it.</summary>
    private void Deliver(CarriedMessage message)
    {
        _arrived.Enqueue(message);
        if (_isDelivering)
        {
            return;
        }
        _isDelivering = true;
        while (!HasEnded && _arrived.TryDequeue(out var next))
        {
            OnMessage(next);
        }
        _isDelivering = false;
        (var changed, _changed) = (_changed, new());
        changed.SetResult();
    }

    private void OnMessage(CarriedMessage message)
    {
        switch (message)
        {
            case BridgedAccept:
                Become(SocketState.Open);
                break;
            case BridgedResponse response when IsConnected:
                Receive(response);
                break;
            case BridgedEnd(var error):
                End(error);
                break;
            case WireClosed(CloseReason.Timeout):
                End(SocketError.TimedOut);
                break;
            case WireClosed:
                End(WasOpened ? SocketError.ConnectionReset : SocketError.ConnectionRefused);
                break;
            default:
                host.Process.Scheduler.Assert(false, $"no {_state} socket gets {message.GetType().Name}");
                break;
        }
    }

    private void Receive(BridgedResponse response)
    {
        if (response.Call is { } call)
        {
            var wasAwaited = _calls.Remove(call);
            host.Process.Scheduler.Assert(wasAwaited, "a socket gets one response for each call");
            call.Entry?.HasUnseenEffect = false;
            call.End(response.Result);
        }
        _received.Add(response.Bytes);
    }

    private void End(SocketError error)
    {
        // A service may end when a fault has cost it a connection, also if that was no everyday fault.
        var isPlainClose = error == SocketError.OperationAborted && WasOpened && _calls.Count == 0;
        if (!isPlainClose && error != SocketError.Success && host.Journal.Tally.Faults > 0)
        {
            host.Aimed.Failing.OnTrouble(host.Process.Shard.Id.Node.Value, 0);
        }
        Become(WasOpened ? SocketState.Closed : SocketState.Failed);
        Error = error;
        _wire?.Close();
        host.Process.Ended -= OnGone;
        OnGone();
        ServiceCall[] unanswered = [.. _calls];
        _calls.Clear();
        Array.ForEach(unanswered, static call => call.End(ServiceCall.NoResponse));
    }

    private void Become(SocketState next)
    {
        var isAllowed = (_state, next) is (SocketState.Unopened, SocketState.Open or SocketState.Failed)
            or (SocketState.Open, SocketState.Closed);
        host.Process.Scheduler.AssertTransition(isAllowed, _state, next);
        _state = next;
    }

    private void OnGone() => _hello?.Session?.OnClientGone();

    /// <summary>
    /// <code>
    /// Unopened  > Open     the server accepts
    /// Unopened  > Failed   the connect fails, or the program closes first
    /// Open      > Closed   either end closes, or the network fails
    /// </code>
    /// </summary>
    private enum SocketState
    {
        Unopened,
        Open,
        Failed,
        Closed,
    }
}
