using System.Diagnostics;
using Testbed.Models.Checking;
using Testbed.Models.Replication;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Sim.Replication;

/// <summary>The right rules keep every promise, in every state of a small world.</summary>
public sealed class ReplicationWorldTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(2, 1, 2, 1, 100_000)]
    [InlineData(3, 1, 1, 0, 300_000)]
    [Trait("Set", "Slow")]
    public void Every_promise_is_kept(int epochs, int records, int minInSync, int crashes, int statesMin)
    {
        var bounds = new ReplicationBounds(epochs, records, minInSync) { Crashes = crashes };
        var watch = Stopwatch.StartNew();
        var specification = new ReplicationSpecification(bounds, new ReplicationRules());
        var report = new StateChecker<ReplicationState, ReplicationStep>(specification).Run(progress =>
        {
            output.WriteLine($"{watch.Elapsed.TotalSeconds:f0} s: {progress}");
            return true;
        });
        output.WriteLine($"{watch.Elapsed.TotalSeconds:f1} s: {bounds}: {report}");
        Assert.Null(report.Violation);
        Assert.True(report.IsComplete);
        Assert.InRange(report.States, statesMin, int.MaxValue);
    }

    [LongTheory]
    [InlineData(2, 2, 2, 1, 2_000_000)]
    [InlineData(3, 1, 2, 1, 1_500_000)]
    [InlineData(3, 2, 2, 0, 4_000_000)]
    [InlineData(3, 1, 2, 2, 2_500_000)]
    [InlineData(2, 2, 1, 1, 1_500_000)]
    public void Every_promise_is_kept_in_larger_worlds(
        int epochs, int records, int minInSync, int crashes, int statesMin) =>
        Every_promise_is_kept(epochs, records, minInSync, crashes, statesMin);
}
