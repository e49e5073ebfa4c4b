using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Tests.Engine.Client;

/// <summary>
/// One connection of a fake broker. It handles requests one at a time, as Kafka does, even if the client has
/// disconnected since sending them. After a throttled response it reads nothing for the throttle time
/// (KIP-219).
/// </summary>
internal sealed class FakeConnection(
    FakeBroker broker, IShard shard, IConnection connection) : IConnectionSink, IWork
{
    private const long ReplyToken = 0;
    private const long UnmuteToken = 1;

    private readonly FrameAssembler _assembler = new(shard.Buffers, Limits.RequestMaxBytes);
    private readonly Queue<byte[]> _frames = new();
    private readonly WireWriter _writer = new(shard.Buffers);
    private bool _isBusy;
    private bool _isClosed;
    private int _correlationId;     // of the request being processed
    private short _version;
    private Reply? _reply;          // the pending reply

    public Memory<byte> ReceiveBuffer() => _assembler.FreeSpace();

    public void OnReceived(int count)
    {
        _assembler.OnReceived(count);
        while (_assembler.TryTake(out var frame))
        {
            _frames.Enqueue(frame.Memory.ToArray());
            frame.Buffer.Release();
        }
        ProcessNext();
    }

    public void OnDrained()
    {
    }

    public void OnClosed(CloseReason reason)
    {
        _isClosed = true;
        _assembler.Release();
    }

    /// <summary>The pause before the reply, or the throttle time, is over.</summary>
    public void Run(long token)
    {
        _isBusy = false;
        if (token == ReplyToken)
        {
            Carry(_reply!);
        }
        ProcessNext();
    }

    private void ProcessNext()
    {
        while (!_isBusy && _frames.TryDequeue(out var frame))
        {
            var reader = new WireReader(frame);
            var header = RequestFrame.ReadHeader(ref reader);
            _correlationId = header.CorrelationId;
            _version = header.RequestApiVersion;
            _reply = broker.Handle(header, ref reader, ref _version);
            if (_reply.DelayMs > 0)
            {
                WaitMs(_reply.DelayMs, ReplyToken);
            }
            else
            {
                Carry(_reply);
            }
        }
    }

    private void WaitMs(long ms, long token)
    {
        _isBusy = true;
        shard.SetTimer(shard.Now.PlusMs(ms), this, token);
    }

    private void Carry(Reply reply)
    {
        var response = reply.Make();
        if (_isClosed)
        {
            return;
        }
        if (reply.Closes)
        {
            connection.Close(CloseReason.Local);
        }
        else if (reply.Bytes is { } bytes)
        {
            _writer.WriteRaw(bytes);
        }
        else if (response is not null)
        {
            ResponseFrame.Write(_writer, _correlationId, response, _version);
            if (response.ThrottleTimeMs > 0)
            {
                WaitMs(response.ThrottleTimeMs, UnmuteToken);
            }
        }
        _writer.SendTo(connection);
        _writer.Release();
    }
}
