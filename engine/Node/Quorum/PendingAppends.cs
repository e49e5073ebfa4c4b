using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>Tracks the leader's appends until they are committed or this node loses leadership.</summary>
internal sealed class PendingAppends(IShard shard)
{
    private readonly Queue<(Offset End, EngineOp<AppendOutcome> Done)> _waiting = new();    // ascending

    public EngineOp<AppendOutcome> Add(Offset end)
    {
        var done = new EngineOp<AppendOutcome>(shard);
        _waiting.Enqueue((end, done));
        return done;
    }

    public void OnCommitted(Offset end)
    {
        while (_waiting.TryPeek(out var first) && first.End <= end)
        {
            _waiting.Dequeue().Done.Complete(AppendOutcome.Committed);
        }
    }

    /// <summary>
    /// Completes appends that end above <paramref name="committed"/> as Unknown, because they may now be
    /// truncated. The others complete when they have been delivered to the listener.
    /// </summary>
    public void OnEpochLost(Offset committed)
    {
        for (var left = _waiting.Count; left > 0; left--)
        {
            var append = _waiting.Dequeue();
            if (append.End <= committed)
            {
                _waiting.Enqueue(append);
            }
            else
            {
                append.Done.Complete(AppendOutcome.Unknown);
            }
        }
    }
}
