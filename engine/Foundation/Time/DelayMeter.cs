namespace Testbed.Foundation;

/// <summary>How late a disk, a process or a peer is. The protocol has these numbers.</summary>
internal enum Slowness : sbyte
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
    private long _sumMs;
    private long _count;

    public void Add(long delayMs, long bytes, Instant now)
    {
        Advance(now);
        var lateMs = long.Max(0, delayMs - (bytes / BytesPerMs));
        _slightUntil = lateMs >= SlightWaitMs ? now.PlusMs(WindowMs) : _slightUntil;
        _sumMs += lateMs;
        _count++;
    }

    /// <param name="waitMs">The age of the work that has not ended yet.</param>
    /// <param name="now">The current time.</param>
    public Slowness Rate(long waitMs, Instant now)
    {
        Advance(now);
        var (oldest, middle, latest) = _meansMs;
        return waitMs >= StallMs ? Slowness.Stalled
            : long.Min(oldest, long.Min(middle, latest)) >= SlowMeanMs ? Slowness.Slow
            : waitMs >= SlightWaitMs || now < _slightUntil ? Slowness.Slight
            : long.Max(middle, latest) >= SlightMeanMs ? Slowness.Slight
            : Slowness.None;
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
