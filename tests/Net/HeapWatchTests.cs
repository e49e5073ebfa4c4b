using System;
using System.Threading;
using Testbed.Foundation;
using Testbed.Net;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Net;

/// <summary>The heap has 100 MiB, so each size is also a percentage.</summary>
public sealed class HeapWatchTests
{
    private const long MiB = 1024 * 1024;

    private readonly ScriptedCollector _heap = new();
    private readonly HeapWatch _watch;
    private long _bufferBytes;

    public HeapWatchTests() => _watch = new(new MemoryBudget(100 * MiB), () => _bufferBytes, _heap);

    [Theory]
    [InlineData(10, false)]
    [InlineData(45, true)]
    public void One_background_collection_tells_state_from_garbage(int stateMiB, bool isFull)
    {
        (_heap.UsedBytes, _heap.LiveBytes) = (50 * MiB, stateMiB * MiB);

        Assert.Equal([MemoryPressure.None, MemoryPressure.None], new[] { Measure(), Measure() });
        _heap.EndCollection();

        Assert.Equal(isFull ? MemoryPressure.High : MemoryPressure.None, Measure());
        Assert.Equal((1, 0), (_heap.BackgroundCount, _heap.BlockingCount));
    }

    [Fact]
    public void State_that_outruns_the_background_collection_is_measured_at_once()
    {
        (_heap.UsedBytes, _heap.LiveBytes) = (50 * MiB, 50 * MiB);
        Measure();

        (_heap.UsedBytes, _heap.LiveBytes) = (80 * MiB, 80 * MiB);

        Assert.Equal([MemoryPressure.Critical, MemoryPressure.Critical], new[] { Measure(), Measure() });
        Assert.Equal(1, _heap.BlockingCount);
    }

    [Fact]
    public void Buffers_that_arrive_during_a_collection_are_no_state()
    {
        _heap.UsedBytes = 50 * MiB;
        Measure();
        (_heap.LiveBytes, _bufferBytes) = (50 * MiB, 20 * MiB);
        _heap.EndCollection();

        _heap.UsedBytes = 70 * MiB;

        Assert.Equal(MemoryPressure.None, Measure());
    }

    [Fact]
    public void Freed_state_makes_room_before_the_next_collection_has_ended()
    {
        (_heap.UsedBytes, _heap.LiveBytes) = (45 * MiB, 45 * MiB);
        Measure();
        _heap.EndCollection();
        Assert.Equal(MemoryPressure.High, Measure());

        Assert.Equal(MemoryPressure.None, Measure(freedBytes: 10 * MiB));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_real_collection_counts_the_objects_that_are_alive(bool isBlocking)
    {
        var (collector, kept) = (new GarbageCollector(), new byte[64 * MiB]);
        GC.Collect();    // ends a collection that has begun before the allocation
        var earlier = collector.Last.Number;

        collector.Collect(isBlocking);

        Assert.True(SpinWait.SpinUntil(() => collector.Last.Number > earlier, Deadline.Limit));
        Assert.InRange(collector.Last.LiveBytes, kept.Length, long.MaxValue);
        GC.KeepAlive(kept);
    }

    private MemoryPressure Measure(long freedBytes = 0) => _watch.Measure(default, 0, freedBytes);

    private sealed class ScriptedCollector : IGarbageCollector
    {
        public long UsedBytes { get; set; }

        public long LiveBytes { get; set; }

        public int BackgroundCount { get; private set; }

        public int BlockingCount { get; private set; }

        public (long Number, long LiveBytes) Last { get; private set; }

        public void Collect(bool isBlocking)
        {
            if (isBlocking)
            {
                BlockingCount++;
                EndCollection();
            }
            else
            {
                BackgroundCount++;
            }
        }

        public void EndCollection() => (Last, UsedBytes) = ((Last.Number + 1, LiveBytes), LiveBytes);
    }
}
