using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// The work that waits on a shard's thread. Some of it may run only after the shard has received again.
/// </summary>
internal sealed class WorkQueue
{
    private readonly Queue<WorkItem> _ready = new();
    private readonly Queue<WorkItem> _afterReceive = new();
    private int _receivedCount;    // the first items of _afterReceive, which have seen a poll

    public bool IsEmpty => _ready.Count == 0 && _afterReceive.Count == 0;

    public void Enqueue(WorkItem item) => _ready.Enqueue(item);

    public void EnqueueAfterReceive(WorkItem item) => _afterReceive.Enqueue(item);

    public bool TryDequeue(out WorkItem item) => _ready.TryDequeue(out item);

    /// <summary>The shard calls this before it polls its sockets.</summary>
    public void OnReceiving() => _receivedCount = _afterReceive.Count;

    /// <summary>Queues the work that has waited for the last poll. Returns false if there is none.</summary>
    public bool TryReleaseReceived()
    {
        var hasWork = _receivedCount > 0;
        for (; _receivedCount > 0; _receivedCount--)
        {
            _ready.Enqueue(_afterReceive.Dequeue());
        }
        return hasWork;
    }
}

/// <summary>A queued callback with the token to pass to it.</summary>
internal readonly record struct WorkItem(IWork Work, long Token);

/// <summary>Wraps a delegate as a unit of work, for callers outside the engine.</summary>
internal sealed class ActionWork(Action action) : IWork
{
    public void Run(long token) => action();
}
