using System;
using Testbed.Foundation;

namespace Testbed.Node.Metadata;

/// <summary>
/// An idle connection with which the controller detects that a broker's process has died. The monitor
/// reconnects after every close, and reports the broker as dead when a connection is refused. It also
/// reconnects before the broker's idle timeout, because a close by the broker would look like a crash.
/// </summary>
internal sealed class BrokerMonitor : IConnectionHost, IConnectionSink, IWork
{
    private const long ConnectMaxMs = 2_000;

    // Pause before reconnecting, because a dying process may close its connections before its listening
    // socket.
    private const long RetryMinMs = 5;
    private const long RetryMaxMs = 1_000;
    private const long RenewMinMs = 10_000;
    private const long RenewMaxMs = 300_000;    // half of Kafka's connections.max.idle.ms

    private readonly IShard _shard;
    private readonly NetworkAddress _address;
    private readonly NodeId _broker;
    private readonly Action<NodeId, long, bool> _onLost;
    private readonly DoublingPause _pause = new(RetryMinMs, RetryMaxMs);
    private readonly byte[] _unread = new byte[16];    // no data is expected
    private IConnection? _connection;
    private Instant _triedAt;
    private long _renewMs = RenewMaxMs;
    private long _timer;    // token of the latest timer; older timers are ignored
    private bool _isOver;

    public BrokerMonitor(
        IShard shard, NetworkAddress address, NodeId broker, long epoch, Action<NodeId, long, bool> onLost)
    {
        (_shard, _address, _broker, Epoch, _onLost) = (shard, address, broker, epoch, onLost);
        Connect();
    }

    /// <summary>The broker epoch of the monitored incarnation.</summary>
    public long Epoch { get; }

    /// <summary>
    /// True if the listener expects a login. The monitor then reconnects before that is due.
    /// </summary>
    public bool IsSecure { get; init; }

    public void Close()
    {
        _isOver = true;
        _connection?.Close(CloseReason.Local);
    }

    public IConnectionSink OnOpened(IConnection connection, long token)
    {
        _connection = connection;
        if (_isOver)
        {
            connection.Close(CloseReason.Local);
        }
        else
        {
            Wait(IsSecure ? Limits.LoginMaxMs / 2 : _renewMs);
        }
        return this;
    }

    public void OnConnectFailed(long token, CloseReason reason)
    {
        if (_isOver)
        {
            return;
        }
        if (reason == CloseReason.Refused)
        {
            _isOver = true;
            _shard.Trace.Mark("broker-found-dead");
            _onLost(_broker, Epoch, true);
        }
        else
        {
            ConnectLater();
        }
    }

    public Memory<byte> ReceiveBuffer() => _unread;

    public void OnReceived(int count)
    {
    }

    public void OnDrained()
    {
    }

    /// <summary>
    /// A remote close means that the broker died or has a short idle timeout. Reconnecting distinguishes the
    /// two, unless the broker has already restarted.
    /// </summary>
    public void OnClosed(CloseReason reason)
    {
        _connection = null;
        if (_isOver)
        {
            return;
        }
        if (reason == CloseReason.Local)
        {
            Connect();
            return;
        }
        _onLost(_broker, Epoch, false);
        var heldMs = _shard.Now.MsSince(_triedAt);
        _renewMs = long.Clamp(heldMs / 2, RenewMinMs, _renewMs);
        if (heldMs >= RetryMaxMs)
        {
            _pause.Reset();
        }
        ConnectLater();
    }

    void IWork.Run(long token)
    {
        if (_isOver || token != _timer)
        {
            return;
        }
        if (_connection is { } open)
        {
            open.Close(CloseReason.Local);
        }
        else
        {
            Connect();
        }
    }

    private void Connect()
    {
        _triedAt = _shard.Now;
        _shard.Network.Connect(_address, this, 0, _shard.Now.PlusMs(ConnectMaxMs));
    }

    private void ConnectLater() => Wait(_pause.NextMs());

    private void Wait(long ms) => _shard.SetTimer(_shard.Now.PlusMs(ms), this, ++_timer);
}
