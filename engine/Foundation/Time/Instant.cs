using System;

namespace Testbed.Foundation;

/// <summary>
/// A time on a shard's monotonic clock, in ticks of 100 ns since the node started. It is unrelated to
/// wall-clock time, so use it for timeouts and not for record timestamps.
/// </summary>
public readonly record struct Instant(long Ticks) : IComparable<Instant>
{
    public const long TicksPerMs = 10_000;

    private const long MsMax = long.MaxValue / TicksPerMs;

    /// <summary>A time later than any deadline.</summary>
    public static Instant Never => new(long.MaxValue);

    /// <summary>
    /// Adds milliseconds. The result saturates at <see cref="Never"/> and its negative instead of
    /// overflowing.
    /// </summary>
    public Instant PlusMs(long ms) => ms switch
    {
        > MsMax => Never,
        < -MsMax => new Instant(-Never.Ticks),
        _ => new Instant(Sum(Ticks, ms * TicksPerMs)),
    };

    /// <summary>Whole milliseconds from <paramref name="earlier"/> to this instant.</summary>
    public long MsSince(Instant earlier) => Sum(Ticks, -earlier.Ticks) / TicksPerMs;

    public static Instant Min(Instant left, Instant right) => left < right ? left : right;

    public static Instant Max(Instant left, Instant right) => left > right ? left : right;

    public int CompareTo(Instant other) => Ticks.CompareTo(other.Ticks);

    public static bool operator <(Instant left, Instant right) => left.Ticks < right.Ticks;
    public static bool operator >(Instant left, Instant right) => left.Ticks > right.Ticks;
    public static bool operator <=(Instant left, Instant right) => left.Ticks <= right.Ticks;
    public static bool operator >=(Instant left, Instant right) => left.Ticks >= right.Ticks;

    /// <summary>Formats the time as in traces: seconds with six decimals.</summary>
    public override string ToString() => $"{Ticks / 10_000_000}.{Ticks % 10_000_000 / 10:D6}";

    /// <summary>Adds with saturation.</summary>
    private static long Sum(long ticks, long more) => more >= 0
        ? (ticks > long.MaxValue - more ? long.MaxValue : ticks + more)
        : (ticks < -long.MaxValue - more ? -long.MaxValue : ticks + more);
}
