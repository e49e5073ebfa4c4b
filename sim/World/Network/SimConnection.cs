using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>
/// One side of a simulated TCP connection. Reports incoming data and state changes to its
/// <see cref="IConnectionSink"/>, each in a separate unit of work. OnClosed is the last call.
/// </summary>
/// <remarks>
/// <code>
///   Open --Close, Break, end of stream read--> Closing --unit of work tells the sink--> Closed
///   any state --crash--> Closed, sink forgotten
/// </code>
/// </remarks>
internal sealed class SimConnection : IConnection, IWork
{
    private readonly ShardNetwork _home;
    private readonly Pipe _outgoing;
    private readonly Pipe _incoming;
    private IConnectionSink? _sink;      // null before OnOpened returns it and after OnClosed
    private IConnectionHost? _accepter;  // provides the sink; null once it has
    private ConnectionState _state;
    private CloseReason _reason;         // valid from Closing on
    private bool _isPaused;
    private bool _isDelivering;          // a Deliver event is scheduled
    private bool _isDetached;            // on its way to another shard
    private bool _isCloseMissed;         // it has ended on that way

    public SimConnection(
        ShardNetwork home, Pipe outgoing, Pipe incoming, NetworkAddress remote, NodeId remoteNode)
    {
        _home = home;
        _outgoing = outgoing;
        _incoming = incoming;
        Remote = remote;
        RemoteNode = remoteNode;
        outgoing.Sender = this;
        incoming.Receiver = this;
    }

    public NetworkAddress Remote { get; }

    public NodeId RemoteNode { get; }

    /// <summary>True on the side of the listener.</summary>
    public bool IsAccepted { get; private set; }

    /// <summary>The time of the first send since bytes last arrived; Never without such a send.</summary>
    public Instant WaitsSince { get; private set; } = Instant.Never;

    public long UnsentBytes
    {
        get
        {
            _outgoing.Touch();
            return _outgoing.Unsent.Bytes;
        }
    }

    private SimShard Shard => _home.Shard;

    public void Send(Lease lease, int start, int count)
    {
        BeginUse();
        Invariant.Assert(start >= 0 && count >= 0 && start <= lease.Capacity - count);
        if (!Shard.MayAct())
        {
            return;
        }
        if (_state != ConnectionState.Open || count == 0)
        {
            lease.Release();
            return;
        }
        WaitsSince = Instant.Min(WaitsSince, Shard.World.Now);
        _outgoing.Unsent.Add(new Outgoing(lease, null, start, count));
        _outgoing.OnQueued();
    }

    public void SendFile(FileRange range)
    {
        BeginUse();
        var file = (SimFile)range.File;
        Invariant.Assert(range.Offset >= 0 && range.Count >= 0 && range.Offset <= file.Length - range.Count);
        Invariant.Assert(file.IsOpen);
        if (!Shard.MayAct() || _state != ConnectionState.Open || range.Count == 0)
        {
            return;
        }
        _outgoing.Unsent.Add(new Outgoing(null, file, range.Offset, range.Count));
        _outgoing.OnQueued();
    }

    public void PauseReading()
    {
        BeginUse();
        if (Shard.MayAct())
        {
            _isPaused = true;
        }
    }

    public void ResumeReading()
    {
        BeginUse();
        if (Shard.MayAct())
        {
            _isPaused = false;
            OnReadable();
        }
    }

    public void Close(CloseReason reason)
    {
        BeginUse();
        if (!Shard.MayAct() || _state == ConnectionState.Closed)
        {
            return;
        }
        if (_state == ConnectionState.Closing)
        {
            _reason = reason;
            return;
        }
        Shard.World.Network.Closing?.Invoke(Shard.Id.Node, this, reason);
        _incoming.Receiver = null;
        if (_incoming.ArrivedBytes > 0)
        {
            // Closing with unread bytes sends a reset, and bytes in flight may be lost (RFC 2525, 2.17).
            _outgoing.Unsent.ReleaseAll();
            SendResetPerhapsAtOnce();
        }
        else
        {
            if (_outgoing.Chance(1, 2))
            {
                _outgoing.Unsent.ReleaseAll();
            }
            _outgoing.EndWhenEmpty();
        }
        BecomeClosing(reason);
    }

    public bool TryDetach()
    {
        Invariant.Assert(!_isDetached);
        if (UnsentBytes > 0 || _state != ConnectionState.Open)
        {
            return false;
        }
        (_isDetached, _isPaused) = (true, true);
        return true;
    }

    public void Attach(IShard shard, IConnectionSink sink)
    {
        _outgoing.Touch();
        Invariant.Assert(_isDetached);
        (_isDetached, _sink) = (false, sink);
        if (_isCloseMissed)
        {
            Schedule(ConnectionStep.Closed);
        }
    }

    public void Run(long token)
    {
        _outgoing.Touch();
        switch (token)
        {
            case ConnectionStep.Accept:
                AttachSink(_accepter!.OnOpened(this, 0));
                Shard.World.Network.Accepted?.Invoke(Shard, this, _sink!);
                break;
            case ConnectionStep.Deliver:
                _isDelivering = false;
                Deliver();
                break;
            case ConnectionStep.Drained:
                if (_state == ConnectionState.Open && UnsentBytes == 0 && !_isDetached)
                {
                    _sink!.OnDrained();
                }
                break;
            case ConnectionStep.Closed when _isDetached:
                _isCloseMissed = true;
                break;
            default:
                Invariant.Assert(token == ConnectionStep.Closed);
                BecomeClosed();
                break;
        }
    }

    /// <summary>
    /// Schedules the call that asks the listening server for a sink. Data that arrives meanwhile is buffered.
    /// </summary>
    public void AcceptBy(IConnectionHost host)
    {
        (_accepter, IsAccepted) = (host, true);
        Schedule(ConnectionStep.Accept);
    }

    /// <summary>Attaches the sink and starts delivering to it.</summary>
    public void AttachSink(IConnectionSink sink)
    {
        _sink = sink;
        _accepter = null;
        OnReadable();
    }

    /// <summary>
    /// Schedules the delivery of arrived bytes or of the end of stream, unless reading is paused.
    /// </summary>
    public void OnReadable()
    {
        var canRead = _incoming.ArrivedBytes > 0 || _incoming.HasEnded;
        if (canRead && _state == ConnectionState.Open && !_isPaused && !_isDelivering && _sink is not null)
        {
            _isDelivering = true;
            Schedule(ConnectionStep.Deliver);
        }
    }

    /// <summary>Called when the send queue becomes empty.</summary>
    public void OnAllLeft()
    {
        if (_state == ConnectionState.Open)
        {
            Schedule(ConnectionStep.Drained);
        }
        LeaveWhenDone();
    }

    /// <summary>Ends this side because of the peer or the network. Nothing more is sent or read.</summary>
    public void Break(CloseReason reason)
    {
        _incoming.Receiver = null;
        _outgoing.Unsent.ReleaseAll();
        if (_state == ConnectionState.Open)
        {
            BecomeClosing(reason);
        }
        LeaveWhenDone();
    }

    /// <summary>Resets both ends at once.</summary>
    public void BreakBoth()
    {
        var peer = _outgoing.Receiver;
        _outgoing.ReportHindered(Shard.World.Now);
        Break(CloseReason.Reset);
        _outgoing.DropUnarrived();
        _incoming.DropUnarrived();
        peer?.Break(CloseReason.Reset);
    }

    public bool IsForgotten => _outgoing.IsForgotten;

    /// <summary>True if the peer has lost power, so that only this side still knows the connection.</summary>
    public bool IsHalfOpen => _incoming.HasLostSender;

    /// <summary>Makes the network silently drop this connection's traffic in both directions.</summary>
    public void BecomeForgotten()
    {
        _outgoing.IsForgotten = true;
        _incoming.IsForgotten = true;
    }

    /// <summary>
    /// Called when the node crashes. The kernel notifies the peer, unless the machine lost power. The sink is
    /// not called.
    /// </summary>
    public void Die(CrashKind kind)
    {
        var wasOpen = _state == ConnectionState.Open;
        _state = ConnectionState.Closed;
        _sink = null;
        _accepter = null;
        _incoming.Receiver = null;
        _outgoing.Sender = null;
        _outgoing.Unsent.Forget();
        if (kind == CrashKind.PowerCut)
        {
            _outgoing.OnSenderPowerCut();
        }
        else if (wasOpen && (_incoming.ArrivedBytes > 0 || _outgoing.Chance(1, 2)))
        {
            SendResetPerhapsAtOnce();
        }
        else if (wasOpen)
        {
            _outgoing.EndWhenEmpty();
        }
        else
        {
            _outgoing.OnQueued();
        }
    }

    public void CollectLeases(HashSet<Lease> into) => _outgoing.Unsent.CollectLeases(into);

    /// <summary>Begins a call of the engine. No shard may use a connection that is between shards.</summary>
    private void BeginUse()
    {
        _outgoing.Touch();
        Invariant.Assert(!_isDetached);
    }

    private void Deliver()
    {
        if (_state != ConnectionState.Open || _isPaused)
        {
            return;
        }
        if (_incoming.ArrivedBytes == 0)
        {
            Invariant.Assert(_incoming.HasEnded);
            Break(CloseReason.Remote);
            return;
        }
        var buffer = _sink!.ReceiveBuffer();
        Invariant.Assert(!buffer.IsEmpty);
        if (_state != ConnectionState.Open)
        {
            return;
        }
        var count = _incoming.NextPiece(Math.Min(buffer.Length, _incoming.ArrivedBytes));
        var piece = buffer.Span[..count];
        _incoming.Take(piece);
        WaitsSince = Instant.Never;
        Shard.World.Trace.Operation(Shard.Id.Node, new BytesReceived(RemoteNode, count, Crc32C.Of(piece)));
        _incoming.Messages?.OnRead(count);
        if (_state == ConnectionState.Open)    // a watcher of messages may have crashed this node
        {
            _sink.OnReceived(count);
            OnReadable();
        }
    }

    private void SendResetPerhapsAtOnce()
    {
        if (_outgoing.Chance(1, 2))
        {
            _outgoing.DropUnarrived();
        }
        _outgoing.SendReset();
    }

    private void BecomeClosing(CloseReason reason)
    {
        if (IsHalfOpen && !IsAccepted)
        {
            _outgoing.ReportHindered(Shard.World.Now);
        }
        _state = ConnectionState.Closing;
        _outgoing.Unsent.IsClosed = true;
        _reason = reason;
        Schedule(ConnectionStep.Closed);
    }

    private void BecomeClosed()
    {
        Invariant.Assert(_state == ConnectionState.Closing);
        _state = ConnectionState.Closed;
        var sink = _sink!;
        _sink = null;
        Shard.World.Trace.Operation(Shard.Id.Node, new ConnectionClosed(RemoteNode, _reason));
        LeaveWhenDone();
        sink.OnClosed(_reason);
    }

    /// <summary>
    /// Unregisters a closed connection only after its last bytes are sent, because a crash must be able to
    /// stop them.
    /// </summary>
    private void LeaveWhenDone()
    {
        if (_state == ConnectionState.Closed && UnsentBytes == 0 && _outgoing.Sender is not null)
        {
            _outgoing.Sender = null;
            _home.Forget(this);
        }
    }

    private void Schedule(long step) =>
        Shard.World.Push(Shard.World.Now, new SimEvent(Shard, this, step, SimEventKind.Network));
}

/// <summary>The tokens of the events that a <see cref="SimConnection"/> schedules.</summary>
internal static class ConnectionStep
{
    public const long Accept = 0;
    public const long Deliver = 1;
    public const long Drained = 2;
    public const long Closed = 3;
}
