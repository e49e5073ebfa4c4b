using System;
using Testbed.Foundation;
using Testbed.Node.Authorization;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Serving;

/// <summary>
/// One request and its pending response. The handler completes it exactly once, now or later: with a
/// response, with no response (acks=0) or by closing the connection. Responses are sent in request order. The
/// request's bytes stay valid until completion or <see cref="ReleaseRequest"/>.
/// </summary>
internal sealed class Exchange
{
    private readonly ServerConnection _connection;
    private readonly WireWriter _writer;
    private readonly Frame _frame;
    private readonly long _beganTicks;
    private IAbandonable? _waiter;
    private bool _isForgotten;
    private int _throttleMs;
    private long _decodedBytes;

    internal Exchange(ServerConnection connection, WireWriter writer, in Frame frame, in RequestHead head)
    {
        _connection = connection;
        _writer = writer;
        _frame = frame;
        Head = head;
        connection.Memory.Add(frame.SizeBytes);
        IsMeasured = Shard.Trace.WantsTraffic;
        _beganTicks = IsMeasured ? Shard.Now.Ticks : 0;
    }

    /// <summary>The request header.</summary>
    public RequestHead Head { get; }

    public short Version => Head.Version;

    /// <summary>The index of the listener that received the request.</summary>
    public int ListenerIndex => _connection.ListenerIndex;

    /// <summary>The buffer that holds the request's bytes.</summary>
    public Lease RequestBuffer => _frame.Buffer;

    /// <summary>True once completed. The response may still wait for earlier responses.</summary>
    internal bool IsCompleted { get; private set; }

    /// <summary>True once the connection is closed. The handler must still complete the exchange.</summary>
    public bool IsAbandoned { get; private set; }

    /// <summary>The client's address.</summary>
    public NetworkAddress Remote => _connection.Remote;

    /// <summary>The sender's permissions.</summary>
    public RequestAccess Access =>
        new(Policy.Authorizer, _connection.Login.Peer, Head.Api.Key, Version, Head.ClientId);

    /// <summary>True if the handler shall emit the events about traffic.</summary>
    internal bool IsMeasured { get; }

    internal TrafficTrace Traffic => _connection.Traffic;

    /// <summary>Set by the handler of a follower's fetch, which metrics count separately.</summary>
    internal bool IsOfFollower { get; set; }

    internal ClientSoftware Client => _connection.Client;

    internal ServerConnection Connection => _connection;

    internal ListenerPolicy Policy => _connection.Policy;

    internal IShard Shard => _connection.Shard;

    internal RequestScheduler Scheduler => _connection.Scheduler;

    /// <summary>Set if a network shard has received the request.</summary>
    internal RelayedRequest? Relayed => _frame.Buffer.Loan as RelayedRequest;

    internal IAbandonable? Waiter => _waiter;

    internal WireWriter Writer => _writer;

    /// <summary>The size of the request, including its header.</summary>
    internal int RequestBytes => _frame.SizeBytes;

    /// <inheritdoc cref="Frame.SkimmedBytes"/>
    internal int SkimmedBytes => _frame.SkimmedBytes;

    /// <summary>The request's bytes after the header.</summary>
    internal ReadOnlyMemory<byte> Body => _frame.Memory[Head.SizeBytes..];

    internal RequestBounds Bounds => _connection.Bounds;

    /// <summary>The sender's quota of request time; null if it has none.</summary>
    internal TokenBucket? TimeQuota { get; set; }

    /// <summary>Tells the operator why the request is refused.</summary>
    internal void Report(string why) => _connection.Login.Report(why);

    /// <summary>Decodes the body. Returns null after a failure that has ended the exchange.</summary>
    /// <exception cref="MalformedMessageException">The body is malformed or exceeds a limit.</exception>
    internal IRequest? Decode()
    {
        IRequest request;
        if (Relayed?.TakeDecoded() is { } decoded && decoded.EntryCount <= Bounds.EntriesMax)
        {
            (request, _decodedBytes) = (decoded.Request, decoded.EntryCount * MemoryBudget.EntryBytes);
        }
        else if (DecodeHere() is { } own)
        {
            request = own;
        }
        else
        {
            return null;
        }
        _connection.Memory.AddDecoded(_decodedBytes);
        if (Bounds.Connections.RefusalOf(RequestBytes + _decodedBytes) is { } refusal)
        {
            _connection.TurnAway(refusal);
            Finish();
            return null;
        }
        RepeatedNames.Remove(request);
        (Shard.Trace as ICallWatcher)?.OnRequest(this, request);
        return request;
    }

    /// <summary>
    /// Ends the connection after a failure in decoding or encoding. Neither changes stored state, so the node
    /// can go on. The close is posted, because its callbacks must not run inside the responding coordinator.
    /// </summary>
    internal void Fail(string part, Exception error)
    {
        var message = $"a {Head.Api.Key} {part} of version {Version}";
        if (error is OutputTooLargeException or OutOfMemoryException)
        {
            var size = error is OutputTooLargeException ? $"{error.Message}," : "more memory than";
            Report($"{message} takes {size} {Shard.Memory.Origin}; ask for less at a time");
        }
        else
        {
            Shard.Trace.Emit(new RequestFailed($"{message} has failed: {error.Message}"));
            Report($"{message} has failed, which is a bug in Testbed: {error.Message}");
        }
        _writer.Release();
        _ = DisconnectLater();
    }

    /// <summary>Sets the object to notify if the connection closes before the response.</summary>
    public void SetWaiter(IAbandonable waiter) => _waiter = waiter;

    /// <summary>
    /// Keeps later Produce requests of the connection from starting until <see cref="LetLaterStart"/>.
    /// </summary>
    internal void HoldLaterBack() => _connection.IsHeld = true;

    internal void LetLaterStart()
    {
        _connection.IsHeld = false;
        _connection.ResumeLater();
    }

    /// <summary>
    /// Mutes the connection from now on, and reports the time in the response. 0 does nothing.
    /// </summary>
    internal void Throttle(int ms)
    {
        if (ms > _throttleMs)
        {
            _throttleMs = ms;
            Shard.Trace.EmitForAppend(
                new ClientThrottled(Access.Who!.Principal, Head.ClientId ?? "", Head.Api.Key, ms));
            _connection.Mute(ms);
        }
    }

    /// <summary>Releases the request's buffer without waiting for the response.</summary>
    public void ReleaseRequest()
    {
        if (!_isForgotten)
        {
            _isForgotten = true;
            _frame.Buffer.Release();
            _connection.Memory.Add(-RequestBytes);
        }
    }

    public void Respond(IResponse response) => RespondAs(response, Version);

    /// <summary>
    /// Responds in the given version. ApiVersions uses this when the request's version is too new.
    /// </summary>
    public void RespondAs(IResponse response, short version)
    {
        if (_connection.Login.Sasl is { IsRevoked: true } && response is FetchResponse or ShareFetchResponse)
        {
            Disconnect();    // the fetch has waited since before its user was deleted
            return;
        }
        if (_throttleMs > 0)
        {
            response.ThrottleTimeMs = _throttleMs;
        }
        try
        {
            if (!IsAbandoned)
            {
                ResponseFrame.Write(_writer, Head.CorrelationId, response, version);
            }
        }
        catch (Exception error)
        {
            Fail("response", error);
            return;
        }
        (Shard.Trace as ICallWatcher)?.OnResponse(this, response);
        Finish();
    }

    /// <summary>Responds with a frame without a header, as SASL does after SaslHandshake version 0.</summary>
    internal void RespondBare(ReadOnlySpan<byte> message)
    {
        _writer.BeginFrame();
        _writer.WriteRaw(message);
        _writer.EndFrame();
        Finish();
    }

    /// <summary>Completes without a response, for Produce with acks=0 or a closed connection.</summary>
    public void RespondNothing() => Finish();

    /// <summary>
    /// Completes by closing the connection, when no response can report the error. An example is a failed
    /// Produce with acks=0.
    /// </summary>
    public void Disconnect()
    {
        Finish();
        _connection.Close(CloseReason.Local);
    }

    internal void Abandon()
    {
        IsAbandoned = true;
        _waiter?.OnAbandoned();
        _waiter = null;
    }

    /// <summary>Completes without a response, because the request body was malformed.</summary>
    internal void Discard() => Finish();

    private IRequest? DecodeHere()
    {
        var reader = new WireReader(Body) { EntriesMax = Bounds.EntriesMax };
        try
        {
            var request = ApiCatalogue.ReadRequest(Head.Api.Key, ref reader, Version);
            _decodedBytes = reader.EntryCount * MemoryBudget.EntryBytes;
            return request;
        }
        catch (Exception error) when (error is not MalformedMessageException)
        {
            Fail("request", error);
            return null;
        }
    }

    private async EngineTask DisconnectLater()
    {
        _waiter = null;
        await Shard.Yield();
        _connection.Close(CloseReason.Local);    // first, so that no later response takes this one's place
        Finish();
    }

    private void Finish()
    {
        Invariant.Assert(!IsCompleted);
        IsCompleted = true;
        _waiter = null;
        _connection.Memory.AddDecoded(-_decodedBytes);
        ReleaseRequest();
        if (IsMeasured)
        {
            // Now is cheap, but stands still during the unit of work that has started the request.
            var now = Shard.Now.Ticks;
            var ticks = (now > _beganTicks ? now : Shard.ReadWorkClock()) - _beganTicks;
            Traffic.Answered(new RequestAnswered(Head, Policy.IsOfController, IsOfFollower, Remote, ticks));
        }
        _connection.OnCompleted();
    }
}

/// <summary>A delayed operation that must stop when the connection of its request closes.</summary>
internal interface IAbandonable
{
    /// <summary>
    /// Called by the exchange when its connection closes. Must stop waiting and complete the exchange.
    /// </summary>
    void OnAbandoned();
}
