using Testbed.Foundation;
using Testbed.Log;
using Testbed.Sim.Oracles;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;
using Xunit;

namespace Testbed.Tests.Sim.Oracles;

public sealed class BacklogTests
{
    private static readonly TopicPartition Slow = new("slow", 0);

    [Theory]
    [InlineData(3, 300, true)]
    [InlineData(2, 300, false)]
    [InlineData(2, 1_100, true)]
    [InlineData(1, 1_100, false)]
    public void A_batch_that_waits_behind_others_explains_an_eviction_without_a_fault(
        int writesBefore, long waitMs, bool isBacklog)
    {
        var member = new GroupMemberPlan { Id = 501, Topic = "history", Group = "g" };
        var run = new PlanRun(SmallPlan.With() with { IsStrict = true, Clients = [member] });
        var (world, end) = (run.World, 0);
        var backlogs = ((StrictOracles)world.Trace.Strict!).Backlogs;
        Tell(new LogOpened(Slow, Offset.Zero, Offset.Zero, 0));
        WriteAfterAppends(count: 3, lastWaitMs: 0);

        WriteAfterAppends(writesBefore + 1, waitMs);

        var excuse = run.Expected.ExcuseForEviction(member.Group, new NodeId(member.Id), world.Now);
        Assert.Equal(Excuse.Backlog.If(isBacklog), excuse);

        void WriteAfterAppends(int count, long lastWaitMs)
        {
            world.RunForMs(1);
            for (var i = end; i < end + count; i++)
            {
                Tell(new BatchAppended(Slow, new Offset(i), new Offset(i + 1), new LeaderEpoch(0), Crc: 0));
            }
            for (var left = count; left > 0; left--)
            {
                world.RunForMs(left == 1 ? lastWaitMs : 1);
                Tell(new LogWritten(Slow, new Offset(++end), IsSynced: true));
            }
        }

        void Tell(ITraceEvent happened) =>
            backlogs.OnTrace(world, new NodeId(SmallPlan.Broker), world.Now, happened);
    }
}
