using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Node.Requests.Bounds;

/// <summary>
/// Bounds the memory of all connections together: their partial, waiting and running requests, and their
/// unsent responses. Above half of the limit, connections stop reading ahead. Above the limit, the connection
/// that holds the most is closed, because waiting for a stalled peer would stall all others.
/// </summary>
internal sealed class ConnectionMemory(IShard shard) : IWork
{
    private const int SmallRequestBytes = 64 * 1024;

    private readonly LinkedList<Account> _accounts = new();
    private readonly long _maxBytes = shard.Memory.ConnectionBytes;
    private long _bytes;
    private long _orphanBytes;    // of running requests whose connections have closed

    public bool IsTight => _bytes > _maxBytes / 2;

    /// <summary>
    /// Returns why a decoded request must not start, or null. Closing a connection does not free a request
    /// that is already running, so such requests have a limit of their own.
    /// </summary>
    public string? RefusalOf(long requestBytes) =>
        requestBytes > SmallRequestBytes && _orphanBytes > _maxBytes / 4
            ? $"running requests of closed connections exceed {_maxBytes / 4} bytes, {shard.Memory.Origin}"
            : null;

    public Account Open(ServerConnection connection) => new(this, connection);

    /// <summary>Closes connections until the rest fit. Never call it from a handler.</summary>
    public void Enforce()
    {
        while (_bytes > _maxBytes)
        {
            shard.Trace.Mark("server-largest-connection-dropped");
            _accounts.MaxBy(static account => account.Bytes)!.Connection.TurnAway(
                $"the requests and unread responses of all clients exceed {_maxBytes} bytes, "
                + $"{shard.Memory.Origin}, and this connection held the most");
        }
    }

    void IWork.Run(long token) => Enforce();

    private void Add(long bytes)
    {
        if (_bytes <= _maxBytes && _bytes + bytes > _maxBytes)
        {
            shard.Post(this, 0);
        }
        _bytes += bytes;
        Invariant.Assert(_bytes >= 0);
    }

    /// <summary>One connection's part of the total.</summary>
    internal sealed class Account
    {
        private readonly ConnectionMemory _all;
        private readonly LinkedListNode<Account> _place;
        private long _inputBytes;
        private long _outputBytes;
        private long _largestOutputBytes;

        public Account(ConnectionMemory all, ServerConnection connection) =>
            (_all, Connection, _place) = (all, connection, all._accounts.AddLast(this));

        public ServerConnection Connection { get; }

        public long Bytes { get; private set; }

        /// <summary>Counts the memory of a running request; a negative size gives it back.</summary>
        public void Add(long bytes)
        {
            if (_place.List is not null)
            {
                Bytes += bytes;
                _all.Add(bytes);
            }
            else
            {
                _all._orphanBytes += bytes;
            }
        }

        /// <summary>Sets the memory of the requests that have not started.</summary>
        public void SetInput(long bytes)
        {
            bytes = _place.List is null ? 0 : bytes;
            Add(bytes - _inputBytes);
            _inputBytes = bytes;
        }

        /// <summary>Called when a response is queued, and with zeros when all are sent.</summary>
        /// <param name="bufferBytes">The size of the response's buffer.</param>
        /// <param name="unsentBytes">All unsent bytes, including those that are still in files.</param>
        public void OnOutput(int bufferBytes, long unsentBytes)
        {
            // Each buffer is at least half full, and only the first one can be partly sent.
            _largestOutputBytes = unsentBytes == 0 ? 0 : Math.Max(_largestOutputBytes, bufferBytes);
            var bytes = Math.Min(_outputBytes + bufferBytes, (2 * unsentBytes) + _largestOutputBytes);
            Add(bytes - _outputBytes);
            _outputBytes = bytes;
        }

        public void Close()
        {
            SetInput(0);
            OnOutput(0, 0);
            _all._orphanBytes += Bytes;
            Add(-Bytes);
            _all._accounts.Remove(_place);
        }
    }
}
