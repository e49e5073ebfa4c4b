using System;
using System.Collections.Generic;

namespace Testbed.Foundation;

/// <summary>Provides the equivalent of Task.Delay for <see cref="EngineTask"/> methods.</summary>
public static class ShardWaiting
{
    /// <summary>Completes <paramref name="ms"/> milliseconds from now.</summary>
    public static EngineOp<bool> Delay(this IShard shard, long ms)
    {
        var elapsed = new EngineOp<bool>(shard);
        shard.SetTimer(shard.Now.PlusMs(ms), new Alarm(elapsed), 0);
        return elapsed;
    }

    /// <summary>Completes after the work that is already queued.</summary>
    internal static EngineOp<bool> Yield(this IShard shard)
    {
        var turn = new EngineOp<bool>(shard);
        turn.Complete(true);
        return turn;
    }

    /// <summary>Converts many items, and yields whenever the shard has worked for too long.</summary>
    internal static async EngineTask<List<TResult>> ConvertInTurns<TItem, TResult>(
        this IShard shard, List<TItem> items, Func<TItem, TResult> convert)
    {
        var results = new List<TResult>(items.Count);
        foreach (var item in items)
        {
            if (shard.ShouldYield())
            {
                await shard.Yield();
            }
            results.Add(convert(item));
        }
        return results;
    }

    private sealed class Alarm(EngineOp<bool> elapsed) : IWork
    {
        public void Run(long token) => elapsed.Complete(true);
    }
}
