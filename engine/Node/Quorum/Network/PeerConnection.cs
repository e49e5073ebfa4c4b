using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Quorum;

/// <summary>
/// One outgoing connection to another replica. Requests are sent and answered in order. When the connection
/// closes or the oldest request times out, all pending requests fail, and the next request needs a new
/// instance.
/// </summary>
internal sealed class PeerConnection : IConnectionHost, IConnectionSink, IDeadlineSink<PeerRequest>
{
    private const int ResponseMaxBytes = 64 * 1024 * 1024;

    private readonly IPeerResponseSink _taker;
    private readonly long _timeoutMs;
    private readonly IShard _shard;
    private readonly FrameAssembler _frames;
    private readonly WireWriter _writer;
    private readonly DeadlineQueue<PeerRequest> _deadlines;
    private readonly Queue<PeerRequest> _open = new();    // oldest first; sent once connected
    private IConnection? _connection;
    private int _asked;

    public PeerConnection(IShard shard, NetworkAddress address, long timeoutMs, IPeerResponseSink taker)
    {
        _shard = shard;
        _taker = taker;
        _timeoutMs = timeoutMs;
        _frames = new FrameAssembler(shard.Buffers, ResponseMaxBytes);
        _writer = new WireWriter(shard.Buffers);
        _deadlines = new DeadlineQueue<PeerRequest>(shard, this);
        shard.Network.Connect(address, this, 0, shard.Now.PlusMs(timeoutMs));
    }

    public bool HasEnded { get; private set; }

    public void Ask(QuorumCall call)
    {
        Invariant.Assert(!HasEnded);
        var pending = new PeerRequest(call, QuorumWire.Write(call)) { CorrelationId = _asked };
        _asked = (_asked + 1) & int.MaxValue;
        _open.Enqueue(pending);
        if (_connection is not null)
        {
            Send(pending);
        }
    }

    IConnectionSink IConnectionHost.OnOpened(IConnection connection, long token)
    {
        _connection = connection;
        if (HasEnded)
        {
            connection.Close(CloseReason.Timeout);
            return this;
        }
        foreach (var pending in _open)
        {
            Send(pending);
        }
        return this;
    }

    void IConnectionHost.OnConnectFailed(long token, CloseReason reason) =>
        End(reason == CloseReason.Refused ? QuorumResponse.ConnectionRefused : null);

    Memory<byte> IConnectionSink.ReceiveBuffer() => _frames.FreeSpace();

    void IConnectionSink.OnReceived(int count)
    {
        _frames.OnReceived(count);
        try
        {
            while (!HasEnded && _frames.TryTake(out var frame))
            {
                var bytes = frame.Memory.ToArray();
                frame.Buffer.Release();
                TakeResponse(bytes);
            }
            _frames.ReleaseIfIdle();
        }
        catch (MalformedMessageException)
        {
            Close(CloseReason.Malformed);
        }
    }

    void IConnectionSink.OnDrained()
    {
    }

    void IConnectionSink.OnClosed(CloseReason reason)
    {
        _frames.Release();
        End();
    }

    void IDeadlineSink<PeerRequest>.OnDeadline(PeerRequest row) => Close(CloseReason.Timeout);

    /// <summary>
    /// Sends a request and starts its timeout. Connecting has a separate timeout, because on a slow link it
    /// would use up much of the request's time.
    /// </summary>
    private void Send(PeerRequest pending)
    {
        pending.Deadline = _deadlines.Add(_shard.Now.PlusMs(_timeoutMs), pending);
        var header = new RequestHeader { CorrelationId = pending.CorrelationId, ClientId = "quorum" };
        RequestFrame.Write(_writer, header, pending.Request, pending.Version);
        _writer.SendTo(_connection!);
        _writer.Release();
    }

    private void TakeResponse(byte[] bytes)
    {
        var reader = new WireReader(bytes);
        if (!_open.TryPeek(out var pending))
        {
            throw reader.Malformed(MalformedReason.UnknownFrame);
        }
        var api = pending.Request.ApiKey;
        var header = ResponseFrame.ReadHeader(ref reader, api, pending.Version);
        if (header.CorrelationId != pending.CorrelationId)
        {
            throw reader.Malformed(MalformedReason.UnknownFrame);
        }
        var response = QuorumWire.Read(ApiCatalogue.ReadResponse(api, ref reader, pending.Version));
        _open.Dequeue();
        _deadlines.Remove(pending.Deadline);
        _taker.OnResponse(pending.Call, response);
    }

    private void Close(CloseReason reason)
    {
        _connection?.Close(reason);
        End();
    }

    private void End(QuorumResponse? response = null)
    {
        HasEnded = true;
        while (_open.TryDequeue(out var pending))
        {
            _deadlines.Remove(pending.Deadline);
            _taker.OnResponse(pending.Call, response);
        }
    }
}

/// <summary>A request to another replica that has no response yet.</summary>
internal sealed class PeerRequest(QuorumCall call, IRequest request)
{
    public QuorumCall Call => call;

    public IRequest Request => request;

    /// <summary>
    /// The highest stable API version. It is not negotiated, because all replicas of a quorum run the same
    /// implementation.
    /// </summary>
    public short Version { get; } = ApiCatalogue.Of(request.ApiKey).HighestStableVersion;

    public int CorrelationId { get; set; }

    public HeapHandle Deadline { get; set; }
}

/// <summary>
/// Receives the responses to Raft requests on the node's event loop, never during the call that sends the
/// request.
/// </summary>
internal interface IPeerResponseSink
{
    /// <summary>
    /// Called by the connection when a request completes. <paramref name="response"/> is null if the request
    /// or its response was lost.
    /// </summary>
    void OnResponse(QuorumCall call, QuorumResponse? response);
}
