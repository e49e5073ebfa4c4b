using System;
using System.IO;
using System.Net.Http;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Http;

/// <summary>The body of a response, which may still be arriving.</summary>
internal sealed class ResponseBody : Stream
{
    private readonly TicketWire _wire;
    private readonly HttpResponseMessage _response;
    private readonly ClientDeadline? _deadline;
    private ReadOnlyMemory<byte> _unread;
    private CloseReason? _broken;
    private bool _isComplete;

    public ResponseBody(TicketWire wire, HttpResponseMessage response, WireChunk first)
    {
        (_wire, _response) = (wire, response);
        response.RequestMessage!.Options.TryGetValue(ClientDeadline.Key, out _deadline);
        Take(first);
    }

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override async ValueTask<int> ReadAsync(
        Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (_unread.IsEmpty && !_isComplete)
        {
            if (_broken is { } reason)
            {
                throw HttpFailures.Broken(reason);
            }

            // The timeout covers a body only while HttpClient itself reads it, with the request's token.
            Take(cancellationToken == _deadline?.Token
                ? await _deadline.Limit(token => _wire.Receive(token).AsTask())
                : await _wire.Receive(cancellationToken));
        }
        var count = Math.Min(buffer.Length, _unread.Length);
        _unread[..count].CopyTo(buffer);
        _unread = _unread[count..];
        return count;
    }

    public override Task<int> ReadAsync(
        byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count)
    {
        var read = ReadAsync(buffer, offset, count, CancellationToken.None);
        return read.IsCompletedSuccessfully ? read.Result : HttpExchange.Wait(read);
    }

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        _wire.Close();
        base.Dispose(disposing);
    }

    private void Take(CarriedMessage message)
    {
        if (message is not WireChunk chunk)
        {
            _broken = ((WireClosed)message).Reason;
            return;
        }
        _unread = chunk.Bytes;
        if (chunk.Trailers is { } trailers)
        {
            _isComplete = true;
            trailers.CopyTo(_response.TrailingHeaders, null);
            _wire.Close();
        }
    }
}
