using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Sim;
using Testbed.Tests.Engine.Node;
using Testbed.Wire.Records;
using Xunit;

namespace Testbed.Tests.Engine.Log;

/// <summary>Counts the bytes that starts, fetches and searches read from a log of 4 MB.</summary>
public sealed class ReadCostTests
{
    private const int BatchCount = 400;
    private const int ValueBytes = 10_000;
    private const int BytesMax = 200_000;
    private const int Small = 100_000;
    private const int Large = 1 << 30;

    private static readonly RecordBatchOptions Producer = new()
    {
        ProducerId = 7, ProducerEpoch = 1, BaseSequence = 0, IsTransactional = true,
    };

    [Theory]
    [InlineData(Small, false)]
    [InlineData(Small, true)]
    [InlineData(Large, false)]
    [InlineData(Large, true)]
    public void A_fetch_does_not_read_the_batches_up_to_a_distant_abort(int segmentBytes, bool isOfKafka)
    {
        var bench = Filled(segmentBytes, isAborted: true);
        DeleteAll(bench, isOfKafka ? [".txncrc"] : []);

        Assert.InRange(Cost(bench, bench.Reopen), 1, BytesMax);
        Assert.InRange(Cost(bench, () => Assert.Equal(0, Fetch(bench).Single().First.Value)), 1, BytesMax);
    }

    [Fact]
    public void A_fetch_opens_no_later_segment_of_a_log_without_aborts()
    {
        var bench = Filled(Small);
        bench.Reopen();
        var watched = new WatchedRequests();
        bench.Device.Faults = watched;

        Assert.Empty(Fetch(bench));
        Assert.Equal([$"t-0/{0:D20}"], watched.Requests.Select(static it => it.Path[..24]).Distinct());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Damage_in_later_segments_does_not_fail_a_fetch(bool isAborted)
    {
        var bench = Filled(Small, isAborted);
        foreach (var path in Paths(bench, ".log").Skip(1).SkipLast(1))
        {
            bench.Overwrite(path, 8, 0x7F);
        }
        DeleteAll(bench, isAborted ? [] : [".index"]);
        bench.Reopen();

        Assert.Equal(isAborted ? 1 : 0, Fetch(bench).Count);
    }

    [Theory]
    [InlineData(Small, ".txnindex")]
    [InlineData(Large, ".txnindex")]
    [InlineData(Small, ".txnindex", ".txncrc", ".index")]
    [InlineData(Large, ".txnindex", ".txncrc", ".index")]
    public void A_lost_transaction_index_is_rebuilt_only_once(int segmentBytes, params string[] lost)
    {
        var bench = Filled(segmentBytes, isAborted: true);
        DeleteAll(bench, lost);
        bench.Reopen();
        Assert.Single(Fetch(bench));
        bench.Wait(bench.Log.Flush());

        Assert.InRange(Cost(bench, bench.Reopen), 1, BytesMax);
        Assert.InRange(Cost(bench, () => Assert.Single(Fetch(bench))), 1, BytesMax);
    }

    [Fact]
    public void A_marker_in_a_fetch_reveals_a_lost_index_that_had_no_checksum()
    {
        var bench = New(Small);
        bench.Append(Producer, 0, "aborted");
        bench.AppendAbort(Producer);
        Fill(bench, 20);
        DeleteAll(bench, [".txnindex", ".txncrc"]);
        bench.Reopen();

        Assert.Single(Fetch(bench));
    }

    [Theory]
    [InlineData(Small, 0)]
    [InlineData(Large, 0)]
    [InlineData(Large, 200)]
    public void A_search_by_time_skips_equal_timestamps_and_deleted_records(int segmentBytes, long start)
    {
        var bench = Filled(segmentBytes);
        var latest = bench.Append(new string('x', ValueBytes + 1)).BaseOffset;
        Fill(bench, 20);
        bench.Opening = bench.Opening with { StartOffset = new Offset(start) };

        Finds(latest, static log => log.FindByTimestamp(ValueBytes + 1, log.WrittenEnd));
        Finds(latest, static log => log.FindMaxTimestamp(log.WrittenEnd));
        Finds(new Offset(start), static log => log.FindByTimestamp(0, log.WrittenEnd));

        void Finds(Offset expected, Func<PartitionLog, EngineTask<TimeSearchResult>> search)
        {
            bench.Reopen();
            Assert.InRange(Cost(bench, Search), 1, BytesMax / 2);
            Assert.InRange(Cost(bench, Search), 1, 5 * ValueBytes);

            void Search() => Assert.Equal(expected, bench.Wait(search(bench.Log)).Record?.Offset);
        }
    }

    [Fact]
    public void A_clean_start_does_not_scan_a_log_that_begins_with_a_gap()
    {
        var bench = New(Large);
        bench.Log.AppendCopy(BatchAt(5, RecordBatchOptions.Default));
        Fill(bench, BatchCount);

        Assert.InRange(Cost(bench, bench.Reopen), 1, BytesMax);
        Assert.Equal(BatchCount + 6, bench.Log.EndOffset.Value);
    }

    [Fact]
    public void A_follower_expires_idle_producers()
    {
        var bench = new LogBench(1, LogSettings.Default with { ProducerExpirationMs = 1_000 });
        bench.Log.AppendCopy(BatchAt(0, Producer with { IsTransactional = false }));
        bench.World.RunForMs(1_001);
        bench.Log.AppendCopy(BatchAt(1, Producer with { ProducerId = 8 }));

        Assert.Equal(8, bench.Log.Producers.All.Single().Id.Value);
    }

    private static byte[] BatchAt(long offset, RecordBatchOptions options)
    {
        var leader = New(Large);
        leader.Append(options, 0, "copied");
        leader.Settle();
        var batch = leader.Device.Contents(Paths(leader, ".log")[0])!;
        StoredBatch.AssignOffset(batch, new Offset(offset), new LeaderEpoch(0));
        return batch;
    }

    private static LogBench New(int segmentBytes) =>
        new(1, LogSettings.Default with { SegmentBytes = segmentBytes })
        {
            Opening = new() { IsClean = true },
        };

    private static LogBench Filled(int segmentBytes, bool isAborted = false)
    {
        var bench = New(segmentBytes);
        bench.Append(Producer with { IsTransactional = isAborted }, 0, "first");
        Fill(bench, BatchCount);
        if (isAborted)
        {
            bench.AppendAbort(Producer);
            Fill(bench, 20);
        }
        return bench;
    }

    private static void Fill(LogBench bench, int count)
    {
        for (var i = 0; i < count; i++)
        {
            bench.Append(new string('x', ValueBytes));
        }
        bench.Wait(bench.Log.Flush());
    }

    private static List<string> Paths(LogBench bench, params string[] suffixes) =>
        [.. bench.Device.FilePaths().Where(path => suffixes.Any(path.EndsWith))];

    private static void DeleteAll(LogBench bench, string[] suffixes) =>
        Paths(bench, suffixes).ForEach(bench.Delete);

    /// <summary>Reads the first batches as a read_committed fetch does.</summary>
    private static List<AbortedTransaction> Fetch(LogBench bench)
    {
        var slice = bench.Wait(bench.Log.Read(Offset.Zero, bench.Log.WrittenEnd, 16_000, atLeastOne: true));
        Assert.NotEqual(0, slice.SizeBytes);
        slice.Release();
        return bench.Wait(bench.Log.AbortedTransactions(Offset.Zero, slice.UpperBound))!;
    }

    private static long Cost(LogBench bench, Action work)
    {
        var watched = new WatchedRequests();
        bench.Device.Faults = watched;
        work();
        return watched.Requests.Where(static it => it.Kind == DiskRequestKind.Read)
            .Sum(it => Math.Min(it.Count, bench.Device.DurableLength(it.Path) - it.Offset));
    }
}
