using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.Requests;

/// <summary>
/// Owns the incoming connections of a broker or controller. Accepts them from the listeners, closes idle ones
/// and keeps their shared state. Requests wait until the node is ready.
/// </summary>
/// <remarks>
/// The backlog is the size of all Produce requests with unwritten batches, even those that already have a
/// response. Once it exceeds its limit, no Produce starts. When it falls to half the limit, the blocked
/// connections resume, the longest waiting first.
/// </remarks>
public sealed class RequestServer : IWork, IDeadlineSink<ServerConnection>
{
    private const int WritersKept = 256;

    // Added to the backlog for each Produce request, to account for its response and unused buffer space.
    private const int ProduceOverheadBytes = 4096;

    private readonly Stack<WireWriter> _writers = new();
    private readonly Queue<ServerConnection> _toStart = new();
    private readonly SortedDictionary<long, ServerConnection> _connections = [];

    // The connections blocked by the full backlog, keyed by their position in the queue.
    private readonly SortedDictionary<long, ServerConnection> _heldBack = [];
    private readonly DeadlineQueue<ServerConnection> _idle;
    private readonly long _idleMaxMs;
    private long _accepted;
    private long _produceTurns;
    private long _backlogBytes;
    private bool _isBacklogFull;
    private bool _isPosted;
    private bool _isStopped;

    public RequestServer(IShard shard, ServedApis served, int requestMaxBytes, long idleMaxMs)
    {
        Shard = shard;
        Served = served;
        RequestMaxBytes = requestMaxBytes;
        _idleMaxMs = idleMaxMs;
        _idle = new DeadlineQueue<ServerConnection>(shard, this);
    }

    public bool IsReady { get; private set; }

    public int ConnectionCount => _connections.Count;

    internal IShard Shard { get; }

    internal ServedApis Served { get; }

    internal int RequestMaxBytes { get; }

    /// <summary>Returns the object that accepts the connections of one listener.</summary>
    public IConnectionHost Host(int listenerIndex) => new ListenerHost(this, listenerIndex);

    /// <summary>Starts serving requests, beginning with those that have been waiting.</summary>
    public void BecomeReady()
    {
        IsReady = true;
        foreach (var connection in _connections.Values)
        {
            StartLater(connection);
        }
    }

    /// <summary>
    /// Starts no new requests and lets the running ones complete. Closes idle connections immediately, so
    /// that their clients connect to another broker.
    /// </summary>
    public void Stop()
    {
        (IsReady, _isStopped) = (false, true);
        foreach (var connection in _connections.Values.Where(static one => one.HasNothingToSend).ToList())
        {
            connection.Close(CloseReason.Local);
        }
    }

    public void Run(long token)
    {
        _isPosted = false;
        for (var count = _toStart.Count; count > 0; count--)
        {
            var connection = _toStart.Dequeue();
            connection.IsStartScheduled = false;
            try
            {
                connection.StartWaiting();
            }
            catch (MalformedMessageException malformed)
            {
                connection.CloseMalformed(malformed);
            }
            connection.Throttle();
        }
    }

    void IDeadlineSink<ServerConnection>.OnDeadline(ServerConnection row)
    {
        var due = row.LastActive.PlusMs(_idleMaxMs);
        if (due <= Shard.Now && row.IsIdle)
        {
            Shard.Trace.Mark("idle-connection-closed");
            row.Close(CloseReason.Timeout);
            return;
        }
        row.IdleDeadline = _idle.Add(due > Shard.Now ? due : Shard.Now.PlusMs(_idleMaxMs), row);
    }

    internal IConnectionSink Accept(IConnection connection, int listenerIndex)
    {
        var accepted = new ServerConnection(this, connection, listenerIndex) { Number = _accepted++ };
        _connections.Add(accepted.Number, accepted);
        if (_isStopped)
        {
            accepted.Close(CloseReason.Local);
            return accepted;
        }
        if (_idleMaxMs >= 0)
        {
            accepted.IdleDeadline = _idle.Add(Shard.Now.PlusMs(_idleMaxMs), accepted);
        }
        return accepted;
    }

    /// <summary>
    /// Schedules a connection to start its queued requests and resume reading in a later event loop turn.
    /// </summary>
    internal void StartLater(ServerConnection connection)
    {
        if (connection.IsStartScheduled)
        {
            return;
        }
        connection.IsStartScheduled = true;
        _toStart.Enqueue(connection);
        if (!_isPosted)
        {
            _isPosted = true;
            Shard.Post(this, 0);
        }
    }

    /// <summary>
    /// Whether a Produce may start. While the backlog is full, queues the connection and returns false.
    /// </summary>
    internal bool TryAdmitProduce(ServerConnection connection)
    {
        if (!_isBacklogFull)
        {
            connection.ProduceTurn = 0;
            return true;
        }
        if (connection.ProduceTurn == 0)
        {
            connection.ProduceTurn = ++_produceTurns;
        }
        _heldBack[connection.ProduceTurn] = connection;
        Shard.Trace.Mark("produce-held-back");
        return false;
    }

    /// <summary>Counts a Produce request whose batches are appended but not yet written.</summary>
    internal void AddToBacklog(int requestBytes)
    {
        _backlogBytes += requestBytes + ProduceOverheadBytes;
        _isBacklogFull |= _backlogBytes > Limits.UnwrittenProduceMaxBytes;
    }

    /// <summary>Called when all batches of a Produce request are written or have failed.</summary>
    internal void RemoveFromBacklog(int requestBytes)
    {
        _backlogBytes -= requestBytes + ProduceOverheadBytes;
        Invariant.Assert(_backlogBytes >= 0);
        if (_isBacklogFull && _backlogBytes <= Limits.UnwrittenProduceMaxBytes / 2)
        {
            _isBacklogFull = false;
            foreach (var connection in _heldBack.Values)
            {
                StartLater(connection);
            }
            _heldBack.Clear();
        }
    }

    internal WireWriter RentWriter() =>
        _writers.TryPop(out var writer) ? writer : new WireWriter(Shard.Buffers);

    internal void Return(WireWriter writer)
    {
        writer.Release();
        if (_writers.Count < WritersKept)
        {
            _writers.Push(writer);
        }
    }

    internal void Forget(ServerConnection connection)
    {
        _idle.Remove(connection.IdleDeadline);
        _connections.Remove(connection.Number);
        _heldBack.Remove(connection.ProduceTurn);
    }

    internal void OnMalformed(ServerConnection connection, MalformedMessageException malformed)
    {
        if (Shard.Trace.IsListening)
        {
            Shard.Trace.Emit(new MalformedRequestReceived(connection.Remote, malformed.Reason));
        }
    }

    private sealed class ListenerHost(RequestServer server, int listenerIndex) : IConnectionHost
    {
        public IConnectionSink OnOpened(IConnection connection, long token) =>
            server.Accept(connection, listenerIndex);

        public void OnConnectFailed(long token, CloseReason reason) =>
            throw new InvariantException("a listener does not connect");
    }
}
