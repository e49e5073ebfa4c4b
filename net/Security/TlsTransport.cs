using System;
using System.Collections.Generic;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using System.Threading.Tasks.Sources;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// The stream below an SslStream, which carries the encrypted bytes. It never blocks. A read without data
/// stays pending until <see cref="Resume"/> continues it on the shard's thread, so TLS needs no other thread.
/// </summary>
internal sealed class TlsTransport(IBuffers buffers, IConnection socket) : Stream, IValueTaskSource<int>
{
    private const int HandshakeBufferBytes = 4096;

    private IBuffers _buffers = buffers;
    private byte[] _carried = [];       // the unread bytes, on the way to another shard
    private ManualResetValueTaskSourceCore<int> _read;
    private Memory<byte>? _readInto;    // set while a read is pending
    private Lease? _received;           // its bytes from _start to _end are unread
    private int _start;
    private int _end;

    /// <summary>The output of the current handshake step; null after the handshake.</summary>
    public List<byte>? HeldBack { get; set; } = [];

    public ReadOnlySpan<byte> Unread => _received is null ? [] : _received.Span[_start.._end];

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Returns the buffer for the next receive. All earlier bytes must have been read.</summary>
    public Memory<byte> ReceiveBuffer()
    {
        Invariant.Assert(_start == _end);
        _received ??= _buffers.Rent(HeldBack is null ? NetLimits.TlsChunkBytes : HandshakeBufferBytes);
        return _received.Memory;
    }

    public void OnReceived(int count) => (_start, _end) = (0, count);

    /// <summary>
    /// Completes the pending read, if bytes have arrived. The SslStream continues within this call.
    /// </summary>
    public void Resume()
    {
        if (_readInto is { } into && _start < _end)
        {
            _readInto = null;
            _read.SetResult(Read(into.Span));
        }
    }

    public override int Read(Span<byte> buffer)
    {
        var count = Math.Min(buffer.Length, _end - _start);
        Unread[..count].CopyTo(buffer);
        _start += count;
        if (_start == _end)
        {
            ReleaseInput();
        }
        return count;
    }

    public override ValueTask<int> ReadAsync(
        Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_start < _end)
        {
            return new ValueTask<int>(Read(buffer.Span));
        }
        _read.Reset();
        _readInto = buffer;
        return new ValueTask<int>(this, _read.Version);
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        if (HeldBack is null)
        {
            Send(buffer);
        }
        else
        {
            HeldBack.AddRange(buffer);
        }
    }

    public override ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Write(buffer.Span);
        return default;
    }

    public void Send(ReadOnlySpan<byte> bytes)
    {
        if (!bytes.IsEmpty)
        {
            var lease = _buffers.Rent(bytes.Length);
            bytes.CopyTo(lease.Span);
            socket.Send(lease, 0, bytes.Length);
        }
    }

    /// <summary>Stops using the buffers of the current shard.</summary>
    public void Detach()
    {
        _carried = Unread.ToArray();
        ReleaseInput();
    }

    public void Attach(IBuffers ofShard)
    {
        _buffers = ofShard;
        if (_carried.Length > 0)
        {
            _carried.CopyTo(ReceiveBuffer());
            OnReceived(_carried.Length);
            _carried = [];
        }
    }

    public void ReleaseInput()
    {
        _received?.Release();
        (_received, _start, _end) = (null, 0, 0);
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Flush()
    {
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    int IValueTaskSource<int>.GetResult(short token) => _read.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource<int>.GetStatus(short token) => _read.GetStatus(token);

    void IValueTaskSource<int>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _read.OnCompleted(continuation, state, token, flags);
}
