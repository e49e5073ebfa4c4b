using System.Linq;
using Testbed.Sim.Faults;
using Testbed.Sim.Formats;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Sim.Runs;

public sealed class PlanRunTests(ITestOutputHelper output)
{
    [Fact]
    public void Every_acknowledged_record_is_read_back_whatever_happens()
    {
        for (ulong seed = 1; seed <= (LongTheoryAttribute.IsWanted ? 30UL : 10UL); seed++)
        {
            var run = new PlanRun(PlanDraw.Of(seed));
            var report = run.Run();
            output.WriteLine(report.ToString());

            Assert.Null(report.Violation);
            Assert.True(run.AcknowledgedCount > 0);
        }
    }

    [Fact]
    public void The_same_plan_is_the_same_run_and_another_is_another()
    {
        var plan = PlanDraw.Of(7);
        var first = new PlanRun(plan).Run();
        var second = new PlanRun(PlanText.Read(PlanText.Write(plan))).Run();
        var other = new PlanRun(plan with { Seed = 8 }).Run();

        Assert.Equal(first, second);
        Assert.NotEqual(first.Hash, other.Hash);
    }

    [Fact]
    public void Far_clocks_slow_disks_and_many_partitions_break_no_promise()
    {
        const long FarMs = 3_700_000;    // more clock skew than a broker accepts by default
        var plan = SmallPlan.With(
            new SlowDisk(SmallPlan.Broker, SmallPlan.Disk, ExtraMs: 99_000, ForMs: 10) { Id = 1, AtMs = 500 },
            new ClockJump(SmallPlan.Producer, FarMs) { Id = 2, AtMs = 2_000 });
        var topic = plan.Topics[0] with { Partitions = 100 };
        Assert.Null(new PlanRun(plan with { Topics = [topic] }).Run().Violation);
    }

    [Fact]
    public void A_disk_that_lies_about_syncing_is_found_when_its_power_is_cut()
    {
        var plan = SmallPlan.With(
            new LyingSync(SmallPlan.Broker, SmallPlan.Disk) { Id = 1, AtMs = 0 },
            new PowerCut(SmallPlan.Broker, DownMs: 100) { Id = 2, AtMs = 2_000 });
        Assert.NotNull(new PlanRun(plan).Run().Violation);
        Assert.Null(new PlanRun(plan with { Faults = [.. plan.Faults.Skip(1)] }).Run().Violation);
    }

    [Fact]
    public void A_plan_whose_faults_name_a_client_that_is_gone_is_refused_with_the_reason()
    {
        var plan = SmallPlan.With(
            new ClockSkew(SmallPlan.Producer, OffsetMs: 5, ForMs: 5) { Id = 3, AtMs = 5 });
        var error = Assert.Throws<PlanException>(() => new PlanRun(plan with { Clients = [] }));
        Assert.Contains(
            $"faults: 3 hits {SmallPlan.Producer}, which is neither a node nor a client", error.Message);
    }
}
