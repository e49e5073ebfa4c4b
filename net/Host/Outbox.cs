using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// Collects a shard's messages to the other shards of its node. Each receiver gets them as one batch, so it
/// is woken once for all connections and writes of a turn.
/// </summary>
internal sealed class Outbox
{
    private readonly List<Batch> _batches = [];    // at most one for each receiver

    public bool IsEmpty => _batches.Count == 0;

    public void Add(ShardHost receiver, WorkItem message)
    {
        foreach (var batch in _batches)
        {
            if (batch.Receiver == receiver)
            {
                batch.Messages.Add(message);
                return;
            }
        }
        _batches.Add(new Batch(receiver, [message]));
    }

    public void Send()
    {
        foreach (var batch in _batches)
        {
            batch.Receiver.Post(batch, 0);
        }
        _batches.Clear();
    }

    private sealed record Batch(ShardHost Receiver, List<WorkItem> Messages) : IWork
    {
        /// <summary>Runs on the receiver, where each message becomes a unit of work.</summary>
        public void Run(long token)
        {
            foreach (var message in Messages)
            {
                Receiver.Post(message.Work, message.Token);
            }
        }
    }
}
