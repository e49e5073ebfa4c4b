using System;
using System.Linq;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;
using Testbed.Sim.Shrink;
using Xunit;

namespace Testbed.Tests.Sim.Shrink;

/// <summary>
/// Tests that a shrunk plan keeps only the parts that its failure needs. A function decides which plans fail,
/// so no simulation runs.
/// </summary>
public sealed class ShrinkerTests
{
    private const string Broken = "V1";

    /// <summary>The default of PauseMsMax.</summary>
    private const int Usual = 40;

    /// <summary>Whether a plan fails with faults of both kinds in it, the second of a broker.</summary>
    private static readonly Func<Plan, string?> NeedsTwo = plan =>
        plan.Faults.OfType<PowerCut>().Any()
        && plan.Faults.OfType<ProcessCrash>().Any(crash => plan.Nodes.Any(node => node.Id == crash.Node))
            ? Broken
            : null;

    [Fact]
    public void Only_what_the_failure_needs_is_left()
    {
        var plan = Failing(NeedsTwo);
        var small = new Shrinker(NeedsTwo, 400).Shrink(plan)!;

        Assert.Equal(["power-cut", "process-crash"], small.Faults.Select(Kind).Order(StringComparer.Ordinal));
        Assert.Equal((0, 0), (small.Clients.Count, small.Topics.Count));
        Assert.Equal(1, small.DurationMs);
        Assert.All(small.Faults, static fault => Assert.Equal(0, fault.AtMs));
        Assert.Equal((plan.Seed, plan.ConvergeMs), (small.Seed, small.ConvergeMs));
        Assert.Equal((new Testbed.Sim.NetworkOptions(), 0), (small.Network, small.PostDelayTicksMax));
        Assert.Empty(small.Nodes[0].Settings);
    }

    [Fact]
    public void Numbers_get_as_small_and_round_as_the_failure_allows()
    {
        var plan = Failing(LongPause);
        var small = new Shrinker(LongPause, 2_000).Shrink(plan)!;
        var client = Assert.IsAssignableFrom<ProducerPlan>(Assert.Single(small.Clients));
        Assert.Equal((20, 3_000), (client.PauseMsMax, small.DurationMs));
        Assert.Equal(client.Topic, Assert.Single(small.Topics).Name);
        Assert.Empty(small.Faults);

        static string? LongPause(Plan plan)
        {
            var producers = plan.Clients.OfType<ProducerPlan>();
            var isSlow = producers.Any(static client => client.PauseMsMax is >= 19 and not Usual);
            return isSlow && plan.DurationMs >= 2_950 ? Broken : null;
        }
    }

    [Fact]
    public void A_failure_of_another_kind_is_no_smaller_one()
    {
        var plan = Failing(NeedsTwo);
        var small = new Shrinker(OrOther, 400).Shrink(plan)!;
        Assert.Equal(Broken, NeedsTwo(small));

        static string? OrOther(Plan plan) => NeedsTwo(plan) ?? "V2";
    }

    [Fact]
    public void The_same_plan_is_made_small_the_same_way_and_never_run_twice()
    {
        var plan = Failing(NeedsTwo);
        var seen = new System.Collections.Generic.SortedSet<string>(StringComparer.Ordinal);
        var first = new Shrinker(Once, 400);
        var second = new Shrinker(NeedsTwo, 400);
        Assert.Equal(PlanText.Write(first.Shrink(plan)!), PlanText.Write(second.Shrink(plan)!));
        Assert.Equal((seen.Count, seen.Count), (first.RunCount, second.RunCount));

        string? Once(Plan candidate)
        {
            Assert.True(seen.Add(PlanText.Write(candidate)));
            PlanText.Read(PlanText.Write(candidate));
            return NeedsTwo(candidate);
        }
    }

    [Fact]
    public void It_stops_at_its_limit_with_what_it_has()
    {
        var shrinker = new Shrinker(NeedsTwo, 5);
        Assert.Equal(Broken, NeedsTwo(shrinker.Shrink(Failing(NeedsTwo))!));
        Assert.Equal(5, shrinker.RunCount);
    }

    [Fact]
    public void It_stops_when_it_is_told_to_with_what_it_has()
    {
        Shrinker shrinker = null!;
        shrinker = new Shrinker(StopAtThird, 400);
        Assert.Equal(Broken, NeedsTwo(shrinker.Shrink(Failing(NeedsTwo))!));
        Assert.Equal(3, shrinker.RunCount);

        string? StopAtThird(Plan candidate)
        {
            if (shrinker.RunCount == 3)
            {
                shrinker.Stop();
            }
            return NeedsTwo(candidate);
        }
    }

    [Fact]
    public void A_plan_that_does_not_fail_has_no_smaller_one() =>
        Assert.Null(new Shrinker(static _ => null, 400).Shrink(PlanDraw.Of(1)));

    [Fact]
    public void A_short_text_means_the_same_as_the_whole_one()
    {
        for (ulong seed = 1; seed <= 5; seed++)
        {
            var plan = PlanDraw.Of(seed);
            var text = ShortPlanText.Write(plan);
            Assert.Equal(PlanText.Write(plan), PlanText.Write(PlanText.Read(text)));
            Assert.All(text.Split('\n'), static line => Assert.InRange(line.Length, 0, 98));
        }
        Assert.DoesNotContain("convergeMs", ShortPlanText.Write(SmallPlan.With()), StringComparison.Ordinal);
    }

    /// <summary>The first of the drawn plans that fails.</summary>
    private static Plan Failing(Func<Plan, string?> run) => Enumerable.Range(1, 1_000)
        .Select(static seed => PlanDraw.Of((ulong)seed)).First(plan => run(plan) is not null);

    private static string Kind(Fault fault) => FaultKinds.Of(fault).Name;
}
