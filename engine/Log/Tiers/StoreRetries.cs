using System;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>Repeats requests to an object store after transient failures, with growing pauses.</summary>
/// <param name="shard">The shard of the store.</param>
/// <param name="isWanted">Tells whether the caller still needs the result.</param>
internal sealed class StoreRetries(IShard shard, Func<bool> isWanted)
{
    private const long FirstPauseMs = 100;

    public int AttemptsMax { get; init; } = 10;

    public long PauseMaxMs { get; init; } = 2_000;

    /// <summary>Returns the result of the last attempt.</summary>
    public EngineTask<StoreResult> Send(Func<EngineOp<StoreResult>> request) =>
        Send(request, static it => it);

    /// <summary>The same for a response that contains its result.</summary>
    public async EngineTask<T> Send<T>(Func<EngineOp<T>> request, Func<T, StoreResult> resultOf)
    {
        var pause = new DoublingPause(FirstPauseMs, PauseMaxMs);
        var result = await request();
        for (var count = 1; resultOf(result).IsTransient && count < AttemptsMax && isWanted(); count++)
        {
            await shard.Delay(pause.NextMs());
            if (isWanted())
            {
                shard.Trace.Mark("tier-request-repeated");
                result = await request();
            }
        }
        return result;
    }
}
