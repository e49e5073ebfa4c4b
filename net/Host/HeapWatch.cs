using System;
using System.Diagnostics;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// Measures how much of the heap is lasting state. Only a full collection tells state from garbage, so one
/// runs when the heap looks too full and the last measurement is outdated.
/// </summary>
/// <param name="memory">The size of the heap.</param>
/// <param name="bufferBytes">Returns the size of the pooled buffers, which have limits of their own.</param>
internal sealed class HeapWatch(MemoryBudget memory, Func<long> bufferBytes)
{
    private const int RestPerCollection = 50;    // an unchanged heap costs a fiftieth of the time
    private const int GrowthPart = 16;

    private long _stateBytes;
    private long _outdatedAt;

    private long UsedBytes => GC.GetTotalMemory(forceFullCollection: false) - bufferBytes();

    public MemoryPressure Measure()
    {
        var (usedBytes, began) = (UsedBytes, Stopwatch.GetTimestamp());
        if (memory.PressureAt(usedBytes) != MemoryPressure.None
            && (began >= _outdatedAt || usedBytes > _stateBytes + (memory.HeapBytes / GrowthPart)))
        {
            GC.Collect();
            _stateBytes = UsedBytes;
            _outdatedAt = began + (RestPerCollection * (Stopwatch.GetTimestamp() - began));
        }
        return memory.PressureAt(Math.Min(usedBytes, _stateBytes));
    }
}
