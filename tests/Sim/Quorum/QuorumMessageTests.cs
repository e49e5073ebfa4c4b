using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Checking;
using Testbed.Models.Quorum;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Sim.Quorum;

/// <summary>Leaving messages out of the specification has hidden nothing.</summary>
public sealed class QuorumMessageTests(ITestOutputHelper output)
{
    private static readonly QuorumRules Right = new();

    [Fact]
    [Trait("Set", "Slow")]
    public void Every_promise_is_kept_with_messages()
    {
        var bounds = new QuorumBounds(Voters: 3, Epochs: 1, Entries: 1);
        var cluster = new QuorumWithMessages(bounds, Right, messagesMax: 2);
        var report = new StateChecker<QuorumMessageState, QuorumStep>(cluster).Run();
        output.WriteLine($"{report}");
        Assert.Null(report.Violation);
        Assert.True(report.IsComplete);
    }

    [Theory]
    [InlineData(3, 3)]
    [InlineData(3, 12)]
    [InlineData(5, 12)]
    public void What_is_done_with_late_messages_is_accepted(int voters, int messagesMax)
    {
        var committed = 0L;
        for (ulong seed = 1; seed <= 100; seed++)
        {
            var (wrong, entries) = Wander(voters, Right, messagesMax, seed);
            Assert.True(wrong is null, $"seed {seed}: {wrong}");
            committed += entries;
        }
        output.WriteLine($"{committed} entries committed");
        Assert.InRange(committed, 100, long.MaxValue);
    }

    [Fact]
    public void A_mistake_is_refused_with_late_messages()
    {
        var mistaken = Right with { LeaderCountsUnflushed = true };
        var wrong = Enumerable.Range(1, 100)
            .Select(seed => Wander(3, mistaken, messagesMax: 12, (ulong)seed).Wrong)
            .First(static wrong => wrong is not null);
        Assert.Contains("K4", wrong);
    }

    private static (string? Wrong, long Committed) Wander(
        int voters, QuorumRules rules, int messagesMax, ulong seed)
    {
        var cluster = new QuorumWithMessages(new QuorumBounds(voters, 1000, 1000), rules, messagesMax);
        var trace = new QuorumTrace(Enumerable.Range(0, voters).Select(static number => new NodeId(number)));
        var random = new Prng(seed);
        var state = cluster.Start;
        var steps = new List<Transition<QuorumMessageState, QuorumStep>>();
        for (var i = 0; i < 1000; i++)
        {
            steps.Clear();
            cluster.AddSteps(state, steps);
            var isDisturbed = random.Chance(1, 30);
            var possible = steps.Where(next => QuorumWalk.IsDisturbance(next.Step) == isDisturbed).ToList();
            if (possible.Count == 0)
            {
                continue;
            }
            var (step, after) = possible[random.Below(possible.Count)];
            var wrong = trace.Tell(state.Quorum, step, after.Quorum)?.ToString()
                ?? cluster.Judge(state, step, after)
                ?? cluster.Judge(after);
            if (wrong is not null)
            {
                return (wrong, 0);
            }
            state = after;
        }
        return (null, state.Quorum.Committed.End.Value);
    }
}
