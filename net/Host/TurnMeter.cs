using System;
using System.Linq;
using System.Threading;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// Measures the turns of one event loop. The shard writes it and any thread may read it, without a lock. A
/// reading may therefore miss the latest turn.
/// </summary>
internal sealed class TurnMeter
{
    private const long SlotTicks = 5_000 * Instant.TicksPerMs;
    private const int SlotCount = 13;    // a whole minute, and the slot that has begun

    private readonly Slot[] _slots = new Slot[SlotCount];
    private long _busyTicks;
    private long _lateTicks;    // of the running turn

    /// <summary>When the running turn has begun.</summary>
    public long BeganTicks { get; private set; }

    /// <summary>The time of all turns that have ended.</summary>
    public long BusyTicks => Volatile.Read(ref _busyTicks);

    /// <param name="nowTicks">The end of the wait.</param>
    /// <param name="dueTicks">When it should have ended at the latest. A frozen process wakes late.</param>
    public void Begin(long nowTicks, long dueTicks = long.MaxValue) =>
        (BeganTicks, _lateTicks) = (nowTicks, long.Max(0, nowTicks - dueTicks));

    public void End(long nowTicks)
    {
        var (number, ticks) = (nowTicks / SlotTicks, nowTicks - BeganTicks);
        var stallTicks = _lateTicks + ticks;
        ref var slot = ref _slots[number % SlotCount];
        slot = slot.Number == number
            ? new Slot(number, slot.BusyTicks + ticks, long.Max(slot.LongestTicks, stallTicks))
            : new Slot(number, ticks, stallTicks);
        Volatile.Write(ref _busyTicks, _busyTicks + ticks);
    }

    public ShardLoad Read(int index, long nowTicks)
    {
        var first = long.Max(0, (nowTicks / SlotTicks) - SlotCount + 1);
        var recent = _slots.Where(it => it.Number >= first).ToList();
        var share =
            (double)recent.Sum(static it => it.BusyTicks) / long.Max(1, nowTicks - (first * SlotTicks));
        var longestTicks = recent.Select(static it => it.LongestTicks).DefaultIfEmpty().Max();
        return new(
            index, TimeSpan.FromTicks(BusyTicks), double.Min(1, share), TimeSpan.FromTicks(longestTicks));
    }

    private readonly record struct Slot(long Number, long BusyTicks, long LongestTicks);
}

/// <summary>How much one shard has worked. Time in which it has waited for a core counts as work.</summary>
/// <param name="Index">0 for the main shard.</param>
/// <param name="Busy">Its work since it has started.</param>
/// <param name="Load">The share of the last minute in which it has worked, from 0 to 1.</param>
/// <param name="LongestTurn">The longest time of that minute in which it has polled no socket.</param>
internal readonly record struct ShardLoad(int Index, TimeSpan Busy, double Load, TimeSpan LongestTurn);
