using System;
using System.IO;
using Testbed.Sim.Exploring;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Orders.Search;

/// <summary>Small clusters keep their promises in every order of their events, within bounds.</summary>
public sealed class SmallClusterTests
{
    public static TheoryData<string> Worlds { get; } =
        ["produce-and-crash", "leader-change", "join-and-leave", "controller-election"];

    /// <summary>Events are less late than in the files, and few orders run, to save time.</summary>
    [Theory]
    [InlineData("produce-and-crash", 1_600)]
    [InlineData("leader-change", 400)]
    [InlineData("join-and-leave", 500)]
    [InlineData("controller-election", 350)]
    public void Some_orders_keep_all_promises(string world, long lateTicksMax) =>
        Assert.InRange(RunAll(world, lateTicksMax, ordersMax: 100), 10, 100);

    [LongTheory]
    [MemberData(nameof(Worlds))]
    public void Every_order_keeps_all_promises(string world) =>
        Assert.InRange(RunAll(world, lateTicksMax: null), 100, 10_000);

    /// <returns>How many orders have run.</returns>
    private static long RunAll(string world, long? lateTicksMax, long ordersMax = long.MaxValue)
    {
        var plan = PlanText.Read(File.ReadAllText(
            Path.Combine(AppContext.BaseDirectory, "Worlds", $"{world}.json")));
        var order = plan.Order! with { HasOwnTimes = true };
        plan = plan with { Order = order with { LateTicksMax = lateTicksMax ?? order.LateTicksMax } };
        var search = new OrderSearch(plan.Order.LateTicksMax);
        while (search.OrderCount < ordersMax && search.Begin())
        {
            var run = new PlanRun(plan, search);
            var violation = run.Run().Violation;
            search.End();
            if (!search.IsRepeated && violation is not null)
            {
                Assert.Fail($"{violation.Promise}\n{SavedPlan.Of(run.GivenPlan)}");
            }
        }
        return search.OrderCount;
    }
}
