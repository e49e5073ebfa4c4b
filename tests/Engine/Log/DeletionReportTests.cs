using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Sim;
using Xunit;

namespace Testbed.Tests.Engine.Log;

/// <summary>Tests that retention reports only durable deletions.</summary>
public sealed class DeletionReportTests
{
    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public void Only_what_the_disk_has_let_go_is_reported(bool isFailing, int reportCount)
    {
        var bench = new LogBench(1, LogSettings.Default with { SegmentBytes = 400, RetentionBytes = 500 });
        for (var i = 0; i < 30; i++)
        {
            bench.AppendAndWait("a");
        }
        var lines = new List<string>();
        bench.World.Trace.ReadLines(lines.Add, TraceDetail.Facts);
        bench.Device.Faults = isFailing ? new FailingRequests(DiskRequestKind.Rename) : null;

        bench.Wait(bench.Log.DeleteOldSegments(bench.Log.EndOffset, bench.Shard.WallMs));

        Assert.Equal(reportCount, lines.FindAll(IsReport).Count);
        Assert.Equal(isFailing, bench.Log.IsOffline);

        static bool IsReport(string line) => line.Contains("segments-deleted", StringComparison.Ordinal);
    }

    [Fact]
    public void A_deletion_that_stops_half_way_is_reported_as_far_as_it_came()
    {
        var bench = new LogBench(1, LogSettings.Default with { SegmentBytes = 400, RetentionBytes = 500 });
        for (var i = 0; i < 30; i++)
        {
            bench.AppendAndWait("a");
        }
        var starts = new List<long>();
        bench.World.Trace.AddOracle(new Deletions(starts));
        bench.Device.Faults = new FailingRequests(DiskRequestKind.Rename, skip: 2);

        bench.Wait(bench.Log.DeleteOldSegments(bench.Log.EndOffset, bench.Shard.WallMs));

        var left = bench.Device.FilePaths().First(static path => path.EndsWith(".log"));
        Assert.Equal([long.Parse(left[4..24])], starts);
    }

    private sealed class Deletions(List<long> starts) : IOracle
    {
        public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
        {
            if (happened is SegmentsDeleted deleted)
            {
                starts.Add(deleted.StartOffset.Value);
            }
        }
    }
}
