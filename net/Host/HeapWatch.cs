using System;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// Measures how much of the heap is lasting state. Only a full collection tells state from garbage, so one
/// begins when the heap looks too full and the last measurement is outdated.
/// </summary>
/// <remarks>
/// The collection runs in the background, and the last measurement holds until it has ended. The shard waits
/// for a collection only if new state might otherwise fill the heap in the meantime.
/// </remarks>
/// <param name="memory">The size of the heap.</param>
/// <param name="bufferBytes">Returns the size of the pooled buffers, which have limits of their own.</param>
/// <param name="collector">The garbage collector.</param>
internal sealed class HeapWatch(MemoryBudget memory, Func<long> bufferBytes, IGarbageCollector collector)
{
    private const int RestMsPerMiB = 50;    // fifty times as long as the collection of a MiB
    private const int GrowthPart = 16;
    private const int ShrinkPart = 64;
    private const int UrgentPercent = 75;

    private long _stateBytes;
    private long _freedBytes;    // since the last collection has begun
    private Instant _outdatedAt;
    private RunningCollection? _running;

    /// <inheritdoc cref="IShard.MeasurePressure"/>
    public MemoryPressure Measure(Instant now, long passingBytes, long freedBytes)
    {
        var otherBytes = bufferBytes() + passingBytes;
        TakeResult(now, otherBytes);
        _freedBytes += freedBytes;
        _stateBytes -= freedBytes;

        var usedBytes = collector.UsedBytes - otherBytes;
        var hasGrown = usedBytes > _stateBytes + (memory.HeapBytes / GrowthPart);
        var isOutdated = hasGrown || _freedBytes > memory.HeapBytes / ShrinkPart || now >= _outdatedAt;
        var isDue = isOutdated && _running is null && memory.PressureAt(usedBytes) != MemoryPressure.None;
        var isUrgent = usedBytes > memory.HeapBytes / 100 * UrgentPercent
            && memory.PressureAt(_stateBytes) != MemoryPressure.Critical;
        if (isDue || isUrgent)
        {
            _running = new RunningCollection(collector.Last.Number, otherBytes);
            _freedBytes = 0;
            collector.Collect(isBlocking: isUrgent);
            TakeResult(now, otherBytes);
        }
        return memory.PressureAt(long.Min(usedBytes, _stateBytes));
    }

    private void TakeResult(Instant now, long otherBytes)
    {
        if (_running is { } running && collector.Last is var last && last.Number > running.EarlierNumber)
        {
            // Buffers come and go during a collection, and must not count as state.
            _stateBytes = last.LiveBytes - long.Max(running.OtherBytes, otherBytes);
            _outdatedAt = now.PlusMs(RestMsPerMiB * (last.LiveBytes >> 20));
            _running = null;
        }
    }

    /// <param name="EarlierNumber">The number of the last collection that had ended before.</param>
    /// <param name="OtherBytes">The memory that was no state at the beginning.</param>
    private readonly record struct RunningCollection(long EarlierNumber, long OtherBytes);
}
