using System.Collections.Generic;
using System.Net.Sockets;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// The server's end of one simulated connection. Passes on one request at a time, and carries out the faults
/// that are aimed at it. All members run on the simulator's thread.
/// </summary>
internal abstract class BridgedSession(BridgedServer server, BridgedPeer peer)
{
    private const int KeepAliveMs = 30_000;    // Linux needs over two hours by default
    private const int SilenceMs = 110_000;     // longer than the timeouts of clients
    private const int WorkMicrosecondsMax = 3_000;

    private readonly Queue<BridgedRequest> _requests = [];
    private BridgedRequest? _current;    // from its turn until its response
    private SessionState _state;
    private ClientPresence _client;

    /// <inheritdoc cref="BridgedPeer.Number"/>
    public int Number => peer.Number;

    public ProcessHost Client => peer.Client;

    /// <inheritdoc cref="BridgedPeer.Dialed"/>
    public ListenAddress Dialed => peer.Dialed;

    /// <summary>True if the client is gone, and the session has not ended yet.</summary>
    public bool IsOrphan => _client != ClientPresence.Connected;

    public bool HasEnded => _state == SessionState.Ended;

    /// <summary>The request whose turn has come, but that the real server has not got yet.</summary>
    protected BridgedRequest? Delayed => _state == SessionState.Delaying ? _current : null;

    private FiberScheduler Scheduler => server.Host.Process.Scheduler;

    /// <summary>Called for each message after the hello.</summary>
    public void OnMessage(CarriedMessage message)
    {
        switch (message)
        {
            case BridgedRequests(var requests):
                requests.ForEach(_requests.Enqueue);
                break;
            case WireClosed:
                Become(ClientPresence.Closed);
                server.After(0, OnClientClosed);
                break;
            default:
                Scheduler.Assert(false, $"a client never sends {message.GetType().Name} to its session");
                break;
        }
        Next();
    }

    /// <summary>After a power cut or in a partition, no packet tells the server.</summary>
    public void OnClientGone()
    {
        if (!IsOrphan && !HasEnded && !server.Host.Process.IsOver)
        {
            Become(ClientPresence.Gone);
            server.After(KeepAliveMs, () => OnMessage(new WireClosed(CloseReason.Timeout)));
        }
    }

    /// <summary>Ends the session as the server does when it shuts down.</summary>
    public virtual void Terminate() => End();

    /// <summary>Closes the connection. A request that has no response yet gets none.</summary>
    public void End(SocketError error = SocketError.Success)
    {
        if (!HasEnded)
        {
            Become(SessionState.Ended);
            server.Sessions.Remove(this);
            peer.Wire.Send(new BridgedEnd(error));
            OnEnded();
        }
    }

    /// <summary>Gives the request to the real server. Call <see cref="Respond"/> now or later.</summary>
    protected abstract void Execute(BridgedRequest request);

    /// <summary>Responds with an error that the real server could give, and without any effect.</summary>
    /// <param name="request">The request.</param>
    /// <param name="how">Error or Throttled.</param>
    protected abstract void Fail(BridgedRequest request, CallFailure how);

    /// <summary>Called once. Closes the real connection, and returns when its locks are free.</summary>
    protected abstract void OnEnded();

    /// <summary>
    /// Called when the server learns that the client has closed. The session ends after its last request.
    /// A protocol whose server notices a close while a request waits can end it here.
    /// </summary>
    protected virtual void OnClientClosed()
    {
    }

    /// <summary>Sends bytes that end no request, such as a notification.</summary>
    protected void Push(byte[] bytes) => peer.Wire.Send(new BridgedResponse(bytes, null, ""));

    /// <summary>Ends the current request, also a <see cref="Delayed"/> one.</summary>
    /// <param name="request">That request.</param>
    /// <param name="bytes">The response.</param>
    /// <param name="result">A few words for the story, which must be equal in each repetition.</param>
    protected void Respond(BridgedRequest request, byte[] bytes, string result = "")
    {
        Invariant.Assert(request == _current);
        _current = null;
        if (!HasEnded)
        {
            Become(SessionState.Idle);
        }
        if (request.Call is { } call)
        {
            server.Host.Aimed.Races.OnAnswered(call, result);
            call.Entry?.HasUnseenEffect = call.Access is { IsCommit: true } && result is "";
        }
        if (request.Call is { LosesResponse: true })
        {
            End(SocketError.ConnectionReset);
            return;
        }
        peer.Wire.Send(new BridgedResponse(bytes, request.Call, result));
        Next();
    }

    private void Next()
    {
        if (_state != SessionState.Idle)
        {
            return;
        }
        if (!_requests.TryDequeue(out var request))
        {
            if (_client == ClientPresence.Closed)
            {
                server.After(0, () => End());
            }
            return;
        }
        _current = request;
        Become(SessionState.Delaying);
        var workMs = server.Random("server work").Below(WorkMicrosecondsMax) / 1e3;
        var faultMs = request.Call switch
        {
            { Failure.How: CallFailure.TimedOut } => SilenceMs,
            { Failure: { } failure } => failure.After.TotalMilliseconds,
            _ => request.Call?.DelayMs ?? 0,
        };
        if (request.Call?.Hold is { IsOver: false } hold)
        {
            hold.Ended += () => server.After(workMs, () => Begin(request));
        }
        else
        {
            server.After(workMs + faultMs, () => Begin(request));
        }
    }

    private void Begin(BridgedRequest request)
    {
        if (Delayed != request)
        {
            return;
        }
        Become(SessionState.Executing);
        switch (request.Call?.Failure?.How)
        {
            case null:
                Execute(request);
                break;
            case CallFailure.Refused or CallFailure.TimedOut:
                End(SocketError.ConnectionReset);
                break;
            case CallFailure.Unavailable:
                Terminate();
                break;
            case { } how:
                Fail(request, how);
                break;
        }
    }

    private void Become(SessionState next)
    {
        var isAllowed = (_state, next) is (SessionState.Idle, SessionState.Delaying)
            or (SessionState.Delaying, SessionState.Executing)
            or (SessionState.Delaying or SessionState.Executing, SessionState.Idle)
            or (not SessionState.Ended, SessionState.Ended);
        Scheduler.AssertTransition(isAllowed, _state, next);
        _state = next;
    }

    private void Become(ClientPresence next)
    {
        var isAllowed =
            (_client, next) is (ClientPresence.Connected, ClientPresence.Gone) or (_, ClientPresence.Closed);
        Scheduler.AssertTransition(isAllowed, _client, next);
        _client = next;
    }

    /// <summary>
    /// <code>
    /// Connected  > Gone     its process or its socket has ended, and the server does not know yet
    /// any        > Closed   the network or the keep-alive tells the server
    /// </code>
    /// </summary>
    private enum ClientPresence
    {
        Connected,
        Gone,
        Closed,
    }

    /// <summary>
    /// <code>
    /// Idle                 > Delaying    a request has its turn
    /// Delaying             > Executing   its time of work and its faults are over
    /// Delaying, Executing  > Idle        it is cancelled, or has its response
    /// any other            > Ended
    /// </code>
    /// </summary>
    private enum SessionState
    {
        Idle,
        Delaying,
        Executing,
        Ended,
    }
}
