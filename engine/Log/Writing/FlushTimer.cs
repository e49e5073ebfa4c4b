using System;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Syncs a log flush.ms after its oldest unsynced record was written. Logs without that setting have no
/// timer.
/// </summary>
internal sealed class FlushTimer(IShard shard, Action sync) : IWork
{
    private TimerId? _timer;

    /// <summary>Starts the timer unless it is running. Called after a write without a sync.</summary>
    public void Begin(long flushMs)
    {
        if (_timer is null && flushMs < long.MaxValue)
        {
            _timer = shard.SetTimer(shard.Now.PlusMs(flushMs), this, 0);
        }
    }

    /// <summary>Cancels the timer. Called when the log is synced, closed or offline.</summary>
    public void End()
    {
        if (_timer is { } timer)
        {
            shard.Cancel(timer);
            _timer = null;
        }
    }

    public void Run(long token)
    {
        _timer = null;
        sync();
    }
}
