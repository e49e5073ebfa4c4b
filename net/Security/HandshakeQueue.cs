using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// Runs a few TLS handshake steps in each turn of the event loop, so that a flood of new connections leaves
/// time for the established ones. A connection receives nothing while it is queued, so it is queued once.
/// </summary>
internal sealed class HandshakeQueue(ShardHost shard) : IWork
{
    private readonly Queue<TlsConnection> _waiting = new();

    public void Add(TlsConnection connection)
    {
        _waiting.Enqueue(connection);
        if (_waiting.Count == 1)
        {
            shard.SetTimer(shard.Now, this, 0);
        }
    }

    public void Run(long token)
    {
        for (var left = NetLimits.HandshakeStepsPerTurn; left > 0
            && _waiting.TryDequeue(out var next); left--)
        {
            shard.BeginUnit();
            next.ContinueHandshake();
        }
        if (_waiting.Count > 0)
        {
            shard.BeginUnit();
            shard.SetTimer(shard.Now, this, 0);
        }
    }
}
