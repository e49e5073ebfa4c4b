using Testbed.Foundation;
using Testbed.Log;
using Testbed.Sim;
using Testbed.Wire.Records;
using Xunit;

namespace Testbed.Tests.Engine.Log;

/// <summary>
/// A producer may retry a batch that has been deleted. A log that continues after that batch must detect the
/// duplicate, even if it never contained the batch.
/// </summary>
public sealed class ProducersOfGoneBatchesTests
{
    private static readonly RecordBatchOptions Sent = RecordBatchOptions.Default with
    {
        ProducerId = 7, ProducerEpoch = 0, BaseSequence = 0,
    };

    [Fact]
    public void A_log_that_begins_anew_goes_on_with_the_producers_that_it_is_given()
    {
        var other = new LogBench(1);
        other.Append(Sent, 0, "a", "b");
        other.Settle();
        var bench = new LogBench(2);
        bench.AppendAndWait("old");

        var known = other.Log.Producers.Below(new Offset(2), bench.Shard.Now);
        Assert.Equal(IoStatus.Ok, bench.Wait(bench.Log.TruncateFully(new Offset(2), known)));
        KnowsIt(bench);
        bench.Crash(CrashKind.PowerCut);

        Assert.Equal(2, bench.Log.EndOffset.Value);
        KnowsIt(bench);
    }

    [Fact]
    public void A_log_that_is_cut_where_it_begins_keeps_those_of_what_was_deleted()
    {
        var bench = new LogBench(1, LogSettings.Default with { SegmentBytes = 100, RetentionMs = 1 });
        bench.Append(Sent, 0, "a", "b");
        bench.AppendAndWait(new string('x', 60));
        bench.Wait(bench.Log.DeleteOldSegments(new Offset(2), bench.Shard.WallMs));
        Assert.Equal(2, bench.Log.StartOffset.Value);

        Assert.Equal(IoStatus.Ok, bench.Wait(bench.Log.TruncateTo(new Offset(2))));
        KnowsIt(bench);
        bench.Crash(CrashKind.PowerCut);

        Assert.Equal(2, bench.Log.EndOffset.Value);
        KnowsIt(bench);
    }

    private static void KnowsIt(LogBench bench)
    {
        var verdict = bench.Log.CanAppend(new SequencedBatch(new ProducerId(7), 0, 0, 1));
        Assert.Equal(SequenceVerdictKind.Duplicate, verdict.Kind);
    }
}
