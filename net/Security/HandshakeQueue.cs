using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// Runs a few TLS handshake steps in each turn of the event loop, so that a flood of new connections leaves
/// time for the established ones. The peers' addresses take turns, so that one address cannot delay the
/// handshakes of others. A connection receives nothing while it is queued, so it is queued once.
/// </summary>
internal sealed class HandshakeQueue(ShardHost shard) : IWork
{
    private readonly Dictionary<string, Queue<TlsConnection>> _byAddress = new(StringComparer.Ordinal);
    private readonly Queue<Queue<TlsConnection>> _turns = new();    // the same queues; none is empty
    private readonly List<TlsConnection> _costly = [];              // the oldest first
    private bool _isScheduled;

    /// <summary>Over the limit, closes the oldest costly handshake of the address with the most.</summary>
    public void AddCostly(TlsConnection connection)
    {
        _costly.Add(connection);
        if (_costly.Count > NetLimits.CostlyHandshakesMax)
        {
            var oldest = _costly.GroupBy(static it => it.Remote.Host).MaxBy(Enumerable.Count)!.First();
            _costly.Remove(oldest);
            oldest.Close(CloseReason.Reset);
        }
    }

    public void RemoveCostly(TlsConnection connection) => _costly.Remove(connection);

    public void Add(TlsConnection connection)
    {
        if (!_byAddress.TryGetValue(connection.Remote.Host, out var waiting))
        {
            _byAddress[connection.Remote.Host] = waiting = new Queue<TlsConnection>();
            _turns.Enqueue(waiting);
        }
        waiting.Enqueue(connection);
        Schedule();
    }

    public void Run(long token)
    {
        for (var step = 0; step < NetLimits.HandshakeStepsPerTurn && _turns.Count > 0; step++)
        {
            shard.BeginUnit();
            TakeNext().ContinueHandshake();
        }
        _isScheduled = false;
        if (_turns.Count > 0)
        {
            shard.BeginUnit();
            Schedule();
        }
    }

    private TlsConnection TakeNext()
    {
        var waiting = _turns.Dequeue();
        var next = waiting.Dequeue();
        if (waiting.Count > 0)
        {
            _turns.Enqueue(waiting);
        }
        else
        {
            _byAddress.Remove(next.Remote.Host);
        }
        return next;
    }

    private void Schedule()
    {
        if (!_isScheduled)
        {
            _isScheduled = true;
            shard.SetTimer(shard.Now, this, 0);
        }
    }
}
