using System.Net.Sockets;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// One TCP connection of a shard. Outgoing bytes are queued and sent at the end of the event loop iteration.
/// Bytes that the socket does not accept wait until it is writable again.
/// </summary>
/// <remarks>
/// <code>
///   state        entered by                    receives  sends  left by
///   open         accept or connect             yes       yes    the peer's end of stream, Close, error
///   half-closed  the peer's end of stream      no        yes    all sent, Close, error, linger timeout
///   broken       a reset or a failed send      yes       no     all read, Close, timeout
///   closed       any other exit listed above   no        no     -
/// </code>
/// After a half-close, the peer still receives the queued bytes and the responses of units of work that are
/// already queued. Later responses are dropped. As with Kafka, a client that wants a response must keep its
/// side open.
/// </remarks>
internal sealed class SocketConnection : IConnection, IPollable, IWork
{
    private const long ClosedToken = 0;
    private const long PeerEndedToken = 1;
    private const long LingerToken = 2;

    private readonly Socket _socket;
    private ShardHost _shard;
    private SocketNetwork _network;
    private SendQueue _unsent;
    private IConnectionSink? _sink;        // the engine's receiver; set by Start
    private int _slot = -1;                // the poller slot; -1 while the socket is not polled
    private PollEvents _interest;          // the events registered with the poller
    private bool _isPaused;
    private bool _hasPeerEnded;
    private bool _isBroken;
    private bool _isBlocked;               // queued bytes wait for the socket to become writable
    private bool _isDirty;                 // in the network's list of connections to flush
    private bool _isClosed;
    private CloseReason _closeReason;      // valid once _isClosed is set
    private TimerId _linger;

    public SocketConnection(ShardHost shard, SocketNetwork network, Socket socket, NetworkAddress remote)
    {
        _shard = shard;
        _network = network;
        _socket = socket;
        _unsent = new SendQueue(network.Writer);
        Remote = remote;
    }

    public NetworkAddress Remote { get; }

    public long UnsentBytes => _unsent.UnsentBytes;

    private bool IsReading => !_isPaused && !_hasPeerEnded;

    /// <summary>Attaches the engine's receiver and registers the socket with the poller.</summary>
    public void Start(IConnectionSink sink)
    {
        _sink = sink;
        StartPolling();
    }

    public void Send(Lease lease, int start, int count) => Add(SendPiece.Of(lease, start, count));

    public void SendFile(FileRange range) => Add(SendPiece.Of(range));

    /// <summary>
    /// Stops receiving. Most pauses are short, so the poller is updated only if data arrives during the
    /// pause.
    /// </summary>
    public void PauseReading() => _isPaused = true;

    public void ResumeReading()
    {
        _isPaused = false;
        if (_isBroken)
        {
            StartPolling();
        }
        UpdateInterest();
    }

    /// <summary>
    /// Closes the connection. First tries once to send the queued bytes, unless this is a reset.
    /// </summary>
    public void Close(CloseReason reason)
    {
        if (_isClosed)
        {
            return;
        }
        if (reason != CloseReason.Reset && !_isBlocked && !_unsent.IsEmpty)
        {
            _ = SendQueued();
        }
        End(reason);
    }

    public bool TryDetach()
    {
        if (_isClosed || _isBroken || _hasPeerEnded || _isDirty || !_unsent.IsEmpty)
        {
            return false;
        }
        _isPaused = true;
        StopPolling();
        _network.Departed[_socket] = true;
        return true;
    }

    public void Attach(IShard shard, IConnectionSink sink)
    {
        _network.Departed.TryRemove(_socket, out _);
        (_shard, _network) = ((ShardHost)shard, (SocketNetwork)shard.Network);
        _unsent = new SendQueue(_network.Writer);
        Start(sink);
    }

    public void OnReady(PollEvents events)
    {
        if ((events & PollEvents.Broken) != PollEvents.None && !IsReading)
        {
            Break();
            return;
        }
        if ((events & PollEvents.Writable) != PollEvents.None && _isBlocked)
        {
            _isBlocked = false;
            FlushLater();
        }
        if ((events & (PollEvents.Readable | PollEvents.Broken)) == PollEvents.None)
        {
            return;
        }
        if (IsReading)
        {
            Receive();
        }
        else
        {
            UpdateInterest();
        }
    }

    /// <summary>
    /// Sends as many queued bytes as the socket accepts. Called once per event loop iteration.
    /// </summary>
    public void Flush()
    {
        _isDirty = false;
        if (_isClosed || _unsent.IsEmpty)
        {
            return;
        }
        switch (SendQueued())
        {
            case SendProgress.Sent when !_unsent.IsEmpty:
                FlushLater();
                break;
            case SendProgress.Sent:
                OnAllSent();
                break;
            case SendProgress.Blocked:
                _isBlocked = true;
                UpdateInterest();
                break;
            case SendProgress.Broken:
                Break();
                break;
            case SendProgress.FileUnreadable:
                _shard.Trace.Mark("net.file-unreadable");
                End(CloseReason.Reset);
                break;
        }
    }

    public void Run(long token)
    {
        switch (token)
        {
            case ClosedToken:
                _sink!.OnClosed(_closeReason);
                break;
            case PeerEndedToken when _unsent.IsEmpty:
                End(CloseReason.Remote);
                break;
            case PeerEndedToken when !_isClosed:
                _linger = _shard.SetTimer(_shard.Now.PlusMs(NetLimits.LingerMs), this, LingerToken);
                break;
            case LingerToken:
                End(BrokenReason());
                break;
        }
    }

    public void Abandon()
    {
        _isClosed = true;
        _socket.Dispose();
        _unsent.Clear();
    }

    private void Add(in SendPiece piece)
    {
        if (_isClosed || _isBroken || piece.Count == 0)
        {
            piece.Release();
            return;
        }
        _unsent.Add(piece);
        FlushLater();
    }

    private SendProgress SendQueued()
    {
        _shard.StoreNumbers();
        return _unsent.SendTo(_socket);
    }

    private void Receive()
    {
        for (var budget = NetLimits.ReceivesPerTurn; budget > 0 && IsReading && !_isClosed; budget--)
        {
            _shard.BeginUnit();
            var buffer = _sink!.ReceiveBuffer().Span;
            Invariant.Assert(buffer.Length > 0 && !_isClosed);
            var count = _socket.Receive(buffer, SocketFlags.None, out var error);
            if (error == SocketError.WouldBlock)
            {
                return;
            }
            if (error != SocketError.Success || (count == 0 && _isBroken))
            {
                End(BrokenReason());
                return;
            }
            if (count == 0)
            {
                OnPeerEnded();
                return;
            }
            _sink.OnReceived(count);
            if (count < buffer.Length)
            {
                // A short read means that the socket is drained. The poller reports any further data.
                return;
            }
        }
    }

    private void OnPeerEnded()
    {
        _hasPeerEnded = true;
        UpdateInterest();
        _shard.Post(this, PeerEndedToken);
    }

    /// <summary>
    /// Gives the sink time to read what arrived before a reset. A producer with acks=0 causes a reset if it
    /// closes its socket with an unread response or TLS session ticket.
    /// </summary>
    private void Break()
    {
        if (_hasPeerEnded)
        {
            End(CloseReason.Remote);
            return;
        }
        if (!_isBroken)
        {
            (_isBroken, _isBlocked) = (true, false);
            _unsent.Clear();
            _linger = _shard.SetTimer(_shard.Now.PlusMs(NetLimits.ReadAfterResetMs), this, LingerToken);
        }
        if (_isPaused)
        {
            StopPolling();    // the poller reports a broken socket whatever the interest is
        }
    }

    private void OnAllSent()
    {
        UpdateInterest();
        if (_hasPeerEnded)
        {
            End(CloseReason.Remote);
            return;
        }
        _shard.BeginUnit();
        _sink!.OnDrained();
    }

    private void FlushLater()
    {
        if (!_isDirty && !_isBlocked)
        {
            _isDirty = true;
            _network.FlushLater(this);
        }
    }

    private PollEvents Wanted() =>
        (IsReading ? PollEvents.Readable : PollEvents.None)
        | (_isBlocked ? PollEvents.Writable : PollEvents.None);

    private void StartPolling()
    {
        if (_slot < 0 && !_isClosed)
        {
            _interest = Wanted();
            _slot = _network.Poller.Add(this, _socket, _interest);
        }
    }

    private void StopPolling()
    {
        if (_slot >= 0)
        {
            _network.Poller.Remove(_slot);
            _slot = -1;
        }
    }

    private void UpdateInterest()
    {
        var wanted = Wanted();
        if (_slot >= 0 && wanted != _interest)
        {
            _interest = wanted;
            _network.Poller.Change(_slot, wanted);
        }
    }

    private CloseReason BrokenReason() => _hasPeerEnded ? CloseReason.Remote : CloseReason.Reset;

    private void End(CloseReason reason)
    {
        if (_isClosed)
        {
            return;
        }
        _isClosed = true;
        _closeReason = reason;
        _shard.Cancel(_linger);
        StopPolling();
        if (reason == CloseReason.Reset)
        {
            // Send RST, so that the peer does not mistake a truncated stream for a complete one.
            _socket.Close(timeout: 0);
        }
        else
        {
            _socket.Dispose();
        }
        _unsent.Clear();
        _shard.Post(this, ClosedToken);
    }
}
