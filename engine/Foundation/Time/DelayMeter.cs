namespace Testbed.Foundation;

/// <summary>How late a disk, a process or a peer is.</summary>
/// <param name="Level">Whether the delay matters, and how long it has lasted.</param>
/// <param name="DelayMs">Its size, by which workers are compared; 0 if it is negligible or unknown.</param>
internal readonly record struct Slowness(SlownessLevel Level, long DelayMs)
{
    /// <summary>Rates work that has not ended. It may take any time, so its delay counts as large.</summary>
    public static Slowness OfWait(long waitMs) => waitMs switch
    {
        >= DelayMeter.StallMs => new(SlownessLevel.Stalled, waitMs),
        >= DelayMeter.SlightWaitMs => new(SlownessLevel.Slight, DelayMeter.StallMs),
        _ => default,
    };

    public static Slowness Worse(Slowness one, Slowness other) =>
        (one.Level, one.DelayMs).CompareTo((other.Level, other.DelayMs)) >= 0 ? one : other;
}

/// <summary>The protocol has these numbers.</summary>
internal enum SlownessLevel : sbyte
{
    None,

    /// <summary>Too little to act on, but enough to show that a slow neighbour is not alone.</summary>
    Slight,

    /// <summary>Most work has been late for several seconds.</summary>
    Slow,

    /// <summary>The oldest work has not moved for <see cref="DelayMeter.StallMs"/>.</summary>
    Stalled,
}

/// <summary>Rates the delays of one worker.</summary>
internal sealed class DelayMeter
{
    public const long StallMs = 1_500;
    public const long SlightWaitMs = 400;

    private const long SlowMeanMs = 150;
    private const long SlightMeanMs = 30;
    private const long WindowMs = 2_000;

    /// <summary>Large work may take its time, at this rate.</summary>
    private const long BytesPerMs = 10_000;

    private (long Oldest, long Middle, long Latest) _meansMs;
    private Instant _windowStart;
    private Instant _slightUntil;    // a worker with long steps is not well between two of them
    private long _longStepMs;
    private long _sumMs;
    private long _count;

    public void Add(long delayMs, long bytes, Instant now)
    {
        Advance(now);
        var lateMs = long.Max(0, delayMs - (bytes / BytesPerMs));
        if (lateMs >= SlightWaitMs)
        {
            (_slightUntil, _longStepMs) = (now.PlusMs(WindowMs), lateMs);
        }
        _sumMs += lateMs;
        _count++;
    }

    /// <param name="waitMs">The age of the work that has not ended yet.</param>
    /// <param name="now">The current time.</param>
    public Slowness Rate(long waitMs, Instant now)
    {
        Advance(now);
        var (oldest, middle, latest) = _meansMs;
        var recentMs = long.Max(long.Max(middle, latest), now < _slightUntil ? _longStepMs : 0);
        var leastMs = long.Min(oldest, long.Min(middle, latest));
        var medianMs = long.Clamp(oldest, long.Min(middle, latest), long.Max(middle, latest));
        Slowness ended = leastMs >= SlowMeanMs ? new(SlownessLevel.Slow, medianMs)
            : recentMs >= SlightMeanMs ? new(SlownessLevel.Slight, recentMs)
            : default;
        return Slowness.Worse(ended, Slowness.OfWait(waitMs));
    }

    private void Advance(Instant now)
    {
        var ageMs = now.MsSince(_windowStart);
        if (ageMs >= WindowMs)
        {
            var meanMs = _sumMs / long.Max(1, _count);
            _meansMs = ageMs < 3 * WindowMs ? (_meansMs.Middle, _meansMs.Latest, meanMs) : default;
            (_windowStart, _sumMs, _count) = (now, 0, 0);
        }
    }
}
