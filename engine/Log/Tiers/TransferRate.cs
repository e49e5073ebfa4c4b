using System;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>Limits the bytes of concurrent transfers to a rate that may change at any time.</summary>
internal sealed class TransferRate(IShard shard, Func<long> bytesPerSecond)
{
    private (long Rate, ByteRateLimiter Limiter)? _known;

    /// <summary>Waits until the rate allows another transfer, and counts its bytes.</summary>
    public async EngineTask Take(int bytes, Func<bool> isStopped)
    {
        for (var rate = bytesPerSecond(); rate < long.MaxValue && !isStopped(); rate = bytesPerSecond())
        {
            if (_known?.Rate != rate)
            {
                _known = (rate, new ByteRateLimiter(rate, shard.Now));
            }
            var limiter = _known.Value.Limiter;
            if (limiter.PauseMs(shard.Now) == 0)
            {
                limiter.Spend(bytes);
                return;
            }
            await limiter.Wait(shard, () => isStopped() || bytesPerSecond() != rate);
        }
    }
}
