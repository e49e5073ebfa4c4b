using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// One open connection to a broker. Writes requests and matches each response to the oldest request in
/// flight. A malformed response or a wrong correlation id closes the channel.
/// </summary>
/// <remarks>
/// <code>
///   state   entered by                              requests  responses  left by
///   open    opening                                 written   read       Close, the peer, bad response
///   ended   Close, bad response (OnClosed follows)  none      ignored    OnClosed
///   closed  OnClosed                                none      none       -
/// </code>
/// </remarks>
internal sealed class BrokerChannel : IConnectionSink
{
    private readonly IChannelOwner _owner;
    private readonly ConnectionOptions _options;
    private readonly Queue<PendingRequest> _inFlight = new();
    private readonly FrameAssembler _assembler;
    private readonly WireWriter _writer;
    private int _nextCorrelationId;
    private bool _isEnded;

    public BrokerChannel(IShard shard, IConnection connection, IChannelOwner owner, ConnectionOptions options)
    {
        Connection = connection;
        _owner = owner;
        _options = options;
        _nextCorrelationId = shard.Knobs.FirstCorrelationId;
        _assembler = new FrameAssembler(shard.Buffers, options.ResponseBytesMax);
        _writer = new WireWriter(shard.Buffers);
    }

    /// <summary>The socket, or its stand-in while another shard has it.</summary>
    public IConnection Connection { get; set; }

    public FrameAssembler Frames => _assembler;

    public bool IsEnded => _isEnded;

    public bool HasRoom => !_isEnded && _inFlight.Count < _options.InFlightMax
        && Connection.UnsentBytes < _options.UnsentBytesMax;

    public string? TlsProblem => Connection.TlsProblem;

    /// <summary>Requests that were sent and have no response yet, oldest first.</summary>
    public IReadOnlyCollection<PendingRequest> InFlight => _inFlight;

    public void Send(PendingRequest request, short version)
    {
        Invariant.Assert(!_isEnded);
        Invariant.Assert(!request.IsSent);
        request.Version = version;
        request.CorrelationId = _nextCorrelationId;
        _nextCorrelationId = unchecked(_nextCorrelationId + 1) & int.MaxValue;
        Write(request);
        if (!request.Terms.HasNoResponse)
        {
            _inFlight.Enqueue(request);
        }
    }

    /// <summary>Removes the oldest request in flight. Returns false if there is none.</summary>
    public bool TryTakeUnanswered(out PendingRequest request) => _inFlight.TryDequeue(out request!);

    /// <summary>Closes the channel and notifies the owner before returning.</summary>
    public void Close(CloseReason reason)
    {
        if (!_isEnded)
        {
            Connection.Close(reason);
            End(reason);
        }
    }

    public Memory<byte> ReceiveBuffer() => _assembler.FreeSpace();

    public void OnReceived(int count)
    {
        _assembler.OnReceived(count);
        try
        {
            while (!_isEnded && _assembler.TryTake(out var frame))
            {
                HandleResponse(frame);
            }
        }
        catch (MalformedMessageException)
        {
            Close(CloseReason.Malformed);
        }
    }

    /// <summary>Called instead of <see cref="OnReceived"/> while another shard has the socket.</summary>
    public void OnFrame(Frame frame)
    {
        if (_isEnded)
        {
            frame.Buffer.Release();
            return;
        }
        try
        {
            HandleResponse(frame);
        }
        catch (MalformedMessageException)
        {
            Close(CloseReason.Malformed);
        }
    }

    public void OnDrained()
    {
        if (!_isEnded)
        {
            _owner.OnDrained();
        }
    }

    public void OnClosed(CloseReason reason)
    {
        _assembler.Release();
        if (!_isEnded)
        {
            End(reason);
        }
    }

    private void End(CloseReason reason)
    {
        _isEnded = true;
        _owner.OnEnded(this, reason);
    }

    private void Write(PendingRequest request)
    {
        var header =
            new RequestHeader { CorrelationId = request.CorrelationId, ClientId = _options.ClientId };
        RequestFrame.Write(_writer, header, request.Request, request.Version);
        _writer.SendTo(Connection);
        _writer.Release();
    }

    /// <summary>
    /// Completes the oldest request. It cannot have timed out, because a timeout closes the channel.
    /// </summary>
    private void HandleResponse(Frame frame)
    {
        if (Read(frame) is not { } request)
        {
            Close(CloseReason.Malformed);
            return;
        }
        request.Finish();
        _owner.OnResponse(request);
    }

    /// <summary>Releases the frame. Returns its request, or null if that is not the oldest one.</summary>
    private PendingRequest? Read(Frame frame)
    {
        try
        {
            if (!_inFlight.TryPeek(out var request))
            {
                return null;
            }
            var reader = new WireReader(request.Terms.BorrowsBuffer ? frame.Memory : frame.Memory.ToArray());
            var header = ResponseFrame.ReadHeader(ref reader, request.Request.ApiKey, request.Version);
            if (header.CorrelationId != request.CorrelationId)
            {
                return null;
            }
            if (frame.Buffer.Loan is not IDecodedResponse decoded || !request.TryTake(decoded))
            {
                request.Read(ref reader);
            }
            request.Buffer = request.Terms.BorrowsBuffer ? frame.Buffer.Retain() : null;
            return _inFlight.Dequeue();
        }
        finally
        {
            frame.Buffer.Release();
        }
    }
}

/// <summary>The loan of a frame that the lending shard has tried to decode.</summary>
internal interface IDecodedResponse
{
    /// <summary>It refers to the frame's bytes. Null if they are no response of the expected kind.</summary>
    IResponse? Response { get; }

    short Version { get; }
}

/// <summary>Receives the events of a <see cref="BrokerChannel"/>.</summary>
internal interface IChannelOwner
{
    /// <summary>Called after a response has arrived. The channel may now accept another request.</summary>
    void OnResponse(PendingRequest request);

    /// <summary>Called when the send queue has emptied. The channel may now accept another request.</summary>
    void OnDrained();

    /// <summary>
    /// Called once, when the channel has closed. The owner must fail the requests still in flight, oldest
    /// first.
    /// </summary>
    void OnEnded(BrokerChannel channel, CloseReason reason);
}
