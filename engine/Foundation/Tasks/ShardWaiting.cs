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

    private sealed class Alarm(EngineOp<bool> elapsed) : IWork
    {
        public void Run(long token) => elapsed.Complete(true);
    }
}
