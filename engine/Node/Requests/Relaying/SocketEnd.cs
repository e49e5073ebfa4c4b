using System;
using Testbed.Foundation;

namespace Testbed.Node.Requests.Relaying;

/// <summary>
/// The half of a relayed connection that runs on a network shard. It receives into one buffer, which the
/// <see cref="MainEnd"/> reads, and pauses the socket while that buffer is full.
/// </summary>
internal sealed class SocketEnd : IConnectionSink, IWork
{
    // The buffer grows with the bytes received, so a peer that has not logged in gets little memory.
    private const int BufferMinBytes = 4 * 1024;
    private const int BufferMaxBytes = 256 * 1024;

    private readonly IShard _shard;
    private readonly IShard _mainShard;
    private readonly IConnection _socket;
    private readonly MainEnd _main;    // use it only inside messages
    private Lease? _buffer;
    private int _filled;
    private long _receivedBytes;
    private long _queuedBytes;
    private long _sentBytes;
    private CloseReason? _closed;
    private bool _isPaused;
    private bool _isReportPosted;

    public SocketEnd(IShard shard, IConnection socket, IShard mainShard, IConnectionHost host)
    {
        (_shard, _socket, _mainShard) = (shard, socket, mainShard);
        _main = new MainEnd(mainShard, socket.Remote, shard, this);
        Pause();    // the server may refuse or mute the connection before its TLS handshake
        shard.SendTo(mainShard, () => _main.Open(host));
    }

    public Memory<byte> ReceiveBuffer()
    {
        _buffer ??= _shard.Buffers.Rent((int)Math.Clamp(_receivedBytes, BufferMinBytes, BufferMaxBytes));
        return _buffer.Memory[_filled..];
    }

    public void OnReceived(int count)
    {
        _filled += count;
        _receivedBytes += count;
        if (_filled == _buffer!.Capacity)
        {
            Pause();
        }
        ReportLater();
    }

    public void OnDrained()
    {
        _sentBytes = _queuedBytes;
        ReportLater();
    }

    public void OnClosed(CloseReason reason)
    {
        _closed = reason;
        ReportLater();
    }

    public void OnReport(MainReport report)
    {
        // The main shard releases all output when it learns of the close, also output that is on its way.
        if (_closed is null)
        {
            Array.ForEach(report.Output, Send);
        }
        if (report.Close is { } reason)
        {
            _socket.Close(reason);
            ReleaseBuffer();
        }
        else if (report.ReadBytes == _receivedBytes)
        {
            ReleaseBuffer();
            if (_isPaused && !report.IsPaused)
            {
                _isPaused = false;
                _socket.ResumeReading();
            }
        }
    }

    void IWork.Run(long token)
    {
        _isReportPosted = false;
        var input = _buffer is null ? default : _buffer.Memory[.._filled];
        var report = new SocketReport(
            input, _receivedBytes, _sentBytes, _closed, _socket.PeerName, _socket.TlsProblem);
        _shard.SendTo(_mainShard, () => _main.OnReport(report));
    }

    private void Send(LentPiece piece)
    {
        _queuedBytes += piece.Count;
        if (piece.Loan is { } loan)
        {
            _socket.SendFile(new FileRange(loan.File, piece.Start, piece.Count));
            return;
        }
        var copy = _shard.Buffers.Rent(piece.Count);    // only the main shard may release its lease
        piece.Lease!.Span.Slice((int)piece.Start, piece.Count).CopyTo(copy.Span);
        _socket.Send(copy, 0, piece.Count);
    }

    private void Pause()
    {
        _isPaused = true;
        _socket.PauseReading();
    }

    private void ReleaseBuffer()
    {
        _buffer?.Release();
        (_buffer, _filled) = (null, 0);
    }

    private void ReportLater()
    {
        if (!_isReportPosted)
        {
            _isReportPosted = true;
            _shard.Post(this, 0);
        }
    }
}

/// <summary>The state of a <see cref="SocketEnd"/>. Counts start when the connection opens.</summary>
/// <param name="Input">The latest received bytes, with all that the main shard has not read.</param>
/// <param name="ReceivedBytes">The count at the end of <paramref name="Input"/>.</param>
/// <param name="SentBytes">The output that the network shard no longer needs.</param>
/// <param name="Closed">Set in the last report.</param>
/// <param name="PeerName">See <see cref="IConnection.PeerName"/>.</param>
/// <param name="TlsProblem">See <see cref="IConnection.TlsProblem"/>.</param>
internal readonly record struct SocketReport(
    ReadOnlyMemory<byte> Input,
    long ReceivedBytes,
    long SentBytes,
    CloseReason? Closed,
    string? PeerName,
    string? TlsProblem);
