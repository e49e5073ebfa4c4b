using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Node.Requests.Relaying;

/// <summary>
/// The half of a relayed connection that runs on the main shard, where it stands in for the socket. It lends
/// its output to the <see cref="SocketEnd"/>, and releases it when that end reports it as sent.
/// </summary>
internal sealed class MainEnd(IShard shard, NetworkAddress remote, IShard socketShard, SocketEnd socket)
    : IConnection, IWork
{
    private const long ReportToken = 0;
    private const long DeliverToken = 1;
    private const long ClosedToken = 2;

    private readonly Queue<LentPiece> _lent = new();
    private readonly List<LentPiece> _unreported = [];    // the last pieces of _lent
    private IConnectionSink? _sink;
    private SocketReport _latest;
    private long _readBytes;
    private long _queuedBytes;
    private long _releasedBytes;
    private CloseReason? _close;    // once set, this end neither reads nor sends
    private bool _isPaused;
    private bool _isReportPosted;

    public NetworkAddress Remote => remote;

    public string? PeerName => _latest.PeerName;

    public string? TlsProblem => _latest.TlsProblem;

    public long UnsentBytes => _queuedBytes - _releasedBytes;

    private int UnreadBytes => (int)(_latest.ReceivedBytes - _readBytes);

    public void Open(IConnectionHost host)
    {
        shard.Trace.Mark("connection-relayed");
        _sink = host.OnOpened(this, 0);
        ReportLater();
    }

    public void Send(Lease lease, int start, int count) => Add(new(lease, null, start, count));

    public void SendFile(FileRange range) => Add(new(null, range.File.Lend(), range.Offset, range.Count));

    public void PauseReading() => _isPaused = true;

    public void ResumeReading()
    {
        if (_isPaused && _close is null)
        {
            _isPaused = false;
            shard.Post(this, DeliverToken);
            ReportLater();
        }
    }

    public void Close(CloseReason reason)
    {
        if (_close is null)
        {
            _close = reason;
            ReportLater();

            // A timer lets the posted work run first, such as the last requests of a producer with acks=0.
            shard.SetTimer(shard.Now, this, ClosedToken);
        }
    }

    public void OnReport(SocketReport report)
    {
        _latest = report;
        var hadOutput = UnsentBytes > 0;
        ReleaseUpTo(report.Closed is null ? report.SentBytes : _queuedBytes);
        if (hadOutput && UnsentBytes == 0 && _close is null)
        {
            _sink!.OnDrained();
        }
        Deliver();
    }

    void IWork.Run(long token)
    {
        switch (token)
        {
            case ReportToken:
                Report();
                break;
            case DeliverToken:
                Deliver();
                break;
            default:
                _sink!.OnClosed(_close!.Value);
                break;
        }
    }

    private void Deliver()
    {
        while (UnreadBytes > 0 && !_isPaused && _close is null)
        {
            var into = _sink!.ReceiveBuffer().Span;
            var count = Math.Min(into.Length, UnreadBytes);
            _latest.Input.Span[^UnreadBytes..][..count].CopyTo(into);
            _readBytes += count;
            _sink.OnReceived(count);
            ReportLater();
        }
        if (UnreadBytes == 0)
        {
            _latest = _latest with { Input = default };    // an idle connection must not keep a buffer alive
        }

        // As on a socket, the end comes after the last byte, and an orderly end only while reading.
        if (_latest.Closed is { } reason && UnreadBytes == 0 && (reason != CloseReason.Remote || !_isPaused))
        {
            Close(reason);
        }
    }

    private void Add(LentPiece piece)
    {
        if (_close is not null || _latest.Closed is not null || piece.Count == 0)
        {
            piece.Release();
            return;
        }
        _lent.Enqueue(piece);
        _unreported.Add(piece);
        _queuedBytes += piece.Count;
        ReportLater();
    }

    private void ReleaseUpTo(long bytes)
    {
        while (_releasedBytes < bytes)
        {
            var piece = _lent.Dequeue();
            _releasedBytes += piece.Count;
            piece.Release();
        }
    }

    private void ReportLater()
    {
        if (!_isReportPosted)
        {
            _isReportPosted = true;
            shard.Post(this, ReportToken);
        }
    }

    private void Report()
    {
        _isReportPosted = false;
        var report = new MainReport([.. _unreported], _readBytes, _isPaused, _close);
        _unreported.Clear();
        shard.SendTo(socketShard, () => socket.OnReport(report));
    }
}

/// <summary>The state of a <see cref="MainEnd"/>, with its new output.</summary>
internal readonly record struct MainReport(
    LentPiece[] Output, long ReadBytes, bool IsPaused, CloseReason? Close);

/// <summary>Output from either a buffer or a file. Only the main shard may release it.</summary>
internal readonly record struct LentPiece(Lease? Lease, IFileLoan? Loan, long Start, int Count)
{
    public void Release()
    {
        Lease?.Release();
        Loan?.Release();
    }
}
