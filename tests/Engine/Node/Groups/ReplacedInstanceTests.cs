using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Engine.Node.Groups;

/// <summary>
/// Tests a static member that restarts during a rebalance, with a coordinator failover before it completes.
/// </summary>
public sealed class ReplacedInstanceTests
{
    private readonly GroupBench _bench = new();

    [Fact]
    public void The_next_coordinator_knows_the_new_process()
    {
        var other = _bench.Begin();
        var former = _bench.Join(instance: "i");
        var leader = _bench.Join(other.MemberId).Answer!;
        _bench.Sync(former.Answer!);
        _bench.Sync(leader, $"{leader.MemberId}=a", $"{former.Answer!.MemberId}=b");
        _bench.Join();
        var present = _bench.Join(instance: "i");
        _bench.Join(leader.MemberId);
        Assert.Equal(ErrorCode.None, present.Answer!.Error);

        var told = _bench.Next().Join(present.Answer.MemberId, "i");
        Assert.NotEqual(ErrorCode.FencedInstanceId, told.Answer?.Error ?? ErrorCode.None);
    }

    [Fact]
    public void The_part_of_the_former_process_is_not_taken_for_what_the_new_one_reads()
    {
        _bench.Topics.Put("a", 1);
        _bench.Topics.Put("t", 1);
        _bench.Topics.Put("u", 1);
        var leader = new BenchClassic(_bench, ["a"]);
        var former = new BenchClassic(_bench, ["t"], "i");
        for (var i = 0; i < 12; i++)
        {
            leader.Beat();
            former.Beat();
        }
        Assert.Equal((1, 1), (leader.Owned.Count, former.Owned.Count));
        new BenchClassic(_bench, ["u"], "i").Beat();

        var next = _bench.Next();
        new BenchClassic(next, ["u"], "i").Beat();
        Assert.Equal(
            ErrorCode.RebalanceInProgress,
            next.Groups.Classic.Heartbeat(GroupBench.Id, leader.Id, null, leader.Generation));
    }
}
