using System.Diagnostics;
using Testbed.Models.Checking;
using Testbed.Models.Groups;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Sim.Groups;

/// <summary>The right rules of both protocols keep every promise, in every state of a small world.</summary>
public sealed class GroupWorldTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(3, 1, 1, false, 350_000)]
    [InlineData(2, 1, 2, true, 150_000)]
    [Trait("Set", "Slow")]
    public void The_classic_protocol_keeps_every_promise(
        int generations, int commits, int uncommitted, bool sharesInstance, int statesMin)
    {
        var bounds = new GroupBounds(generations)
        {
            Commits = commits,
            Uncommitted = uncommitted,
            SharesInstance = sharesInstance,
        };
        Check(new ClassicSpecification(bounds, new ClassicRules()), $"{bounds}", statesMin);
    }

    [LongTheory]
    [InlineData(3, 2, 1, false, 1_500_000)]
    [InlineData(3, 1, 2, false, 1_200_000)]
    [InlineData(3, 1, 1, true, 1_000_000)]
    public void The_classic_protocol_keeps_every_promise_in_larger_worlds(
        int generations, int commits, int uncommitted, bool sharesInstance, int statesMin) =>
        The_classic_protocol_keeps_every_promise(
            generations, commits, uncommitted, sharesInstance, statesMin);

    [Theory]
    [InlineData(4, 1, 200_000)]
    public void The_consumer_protocol_keeps_every_promise(int epochs, int uncommitted, int statesMin)
    {
        var bounds = new GroupBounds(epochs) { Uncommitted = uncommitted };
        Check(new ConsumerSpecification(bounds, new ConsumerRules()), $"{bounds}", statesMin);
    }

    [LongTheory]
    [InlineData(5, 1, 800_000)]
    [InlineData(4, 2, 400_000)]
    public void The_consumer_protocol_keeps_every_promise_in_larger_worlds(
        int epochs, int uncommitted, int statesMin) =>
        The_consumer_protocol_keeps_every_promise(epochs, uncommitted, statesMin);

    private void Check<TState, TStep>(ISpecification<TState, TStep> world, string name, int statesMin)
    {
        var watch = Stopwatch.StartNew();
        var report = new StateChecker<TState, TStep>(world).Run();
        output.WriteLine($"{watch.Elapsed.TotalSeconds:f1} s: {name}: {report}");
        Assert.Null(report.Violation);
        Assert.True(report.IsComplete);
        Assert.InRange(report.States, statesMin, int.MaxValue);
    }
}
