using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// Runs a few TLS handshake steps in each turn of the event loop, so that a flood of new connections leaves
/// time for the established ones. A connection receives nothing while it is queued, so it is queued once.
/// </summary>
/// <remarks>
/// Begun handshakes go first. Otherwise a crowd's first steps would delay all second ones until their
/// deadlines discard the work. Each fourth step prefers a new handshake, so that peers that never
/// finish cannot keep others from beginning. Network shards get only a few steps at a time, so that this
/// queue also decides their order.
/// </remarks>
internal sealed class HandshakeQueue(ShardHost shard) : IWork
{
    private readonly FairQueue<TlsConnection> _begun = new();
    private readonly FairQueue<TlsConnection> _new = new();
    private readonly List<TlsConnection> _costly = [];    // the oldest first
    private int _waitingCount;
    private int _lentCount;    // the steps that network shards are computing
    private long _stepCount;
    private bool _isScheduled;

    private bool CanContinue => _waitingCount > 0
        && _lentCount < NetLimits.HandshakeStepsPerTurn * int.Max(1, shard.NetworkShards.Started.Count);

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
        (connection.HasBegun ? _begun : _new).Add(connection.Listener, connection.Remote.Host, connection);
        _waitingCount++;
        Schedule();
    }

    public void Run(long token)
    {
        var endCount = _stepCount + NetLimits.HandshakeStepsPerTurn;
        while (_stepCount < endCount && CanContinue)
        {
            shard.BeginUnit();
            TakeStep();
        }
        _isScheduled = false;
        shard.BeginUnit();
        Schedule();
    }

    private void TakeStep()
    {
        var isCrowd = _waitingCount + _lentCount > NetLimits.HandshakeCrowdSize;
        var prefersNew = (_stepCount + 1) % NetLimits.HandshakeStepsPerTurn == 0;
        var next = (_begun.IsEmpty || (prefersNew && !_new.IsEmpty) ? _new : _begun).Take();
        _waitingCount--;
        _stepCount += next.IsGone ? 0 : 1;
        if (!next.IsGone && next.Host?.ShardForHandshake(isCrowd) is ShardHost network)
        {
            _lentCount++;
            next.ContinueHandshakeOn(network, OnReturned);
        }
        else
        {
            next.ContinueHandshake();
        }
    }

    private void OnReturned()
    {
        _lentCount--;
        Schedule();
    }

    private void Schedule()
    {
        if (!_isScheduled && CanContinue)
        {
            _isScheduled = true;
            shard.SetTimer(shard.Now, this, 0);
        }
    }
}
