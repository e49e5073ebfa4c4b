using Testbed.Foundation;
using Testbed.Node.Replication;
using Xunit;

namespace Testbed.Tests.Engine.Node.Replication;

/// <summary>The order of the repairs of one broker.</summary>
public sealed class RepairCoreTests
{
    private static readonly ReplicaId Large = new(new Uuid(1, 1), 0);
    private static readonly ReplicaId Small = new(new Uuid(1, 1), 1);

    private readonly RepairCore _core = new();
    private Instant _now;

    [Fact]
    public void A_repair_in_place_runs_while_another_replica_reads_its_leader()
    {
        NeedCopy(Large);
        Assert.Equal(Large, Begin(RepairStage.NeedsCopy).Replica);

        _core.OnDamaged(Small, _now);
        _core.OnRepairEnded(Begin(RepairStage.Damaged), RepairOutcome.Sound, _now);

        Assert.Equal([Large], _core.Damaged);
    }

    [Fact]
    public void A_small_replica_is_given_up_between_two_steps_of_a_large_one()
    {
        NeedCopy(Large);
        NeedCopy(Small);

        Assert.False(_core.OnLeaderRead(Begin(RepairStage.NeedsCopy), Read(10, of: 1_000), _now));
        Assert.True(_core.OnLeaderRead(Begin(RepairStage.NeedsCopy), Read(5, of: 5), _now));

        Assert.True(_core.IsGivenUp(Small));
        Assert.Equal(Read(10, of: 1_000), Begin(RepairStage.NeedsCopy).Leader);
    }

    [Fact]
    public void A_damaged_leader_sends_the_replica_back_to_the_repair_in_place_after_a_pause()
    {
        NeedCopy(Large);
        _core.OnLeaderRead(Begin(RepairStage.NeedsCopy), Read(10, of: 1_000), _now);

        _core.OnLeaderRead(Begin(RepairStage.NeedsCopy), null, _now);

        Assert.Null(_core.BeginStep(RepairStage.Damaged, _now));
        _now = _core.DueAt(RepairStage.Damaged);
        Assert.Null(Begin(RepairStage.Damaged).Leader);
    }

    [Fact]
    public void A_step_for_a_removed_log_does_not_give_up_its_successor()
    {
        NeedCopy(Large);
        var step = Begin(RepairStage.NeedsCopy);
        _core.OnLogGone(Large);
        _core.OnDamaged(Large, _now);

        Assert.False(_core.OnLeaderRead(step, Read(5, of: 5), _now));

        Assert.False(_core.IsGivenUp(Large));
    }

    [Fact]
    public void A_replica_stays_if_the_others_agree_with_it_again()
    {
        _core.OnDamaged(Large, _now);
        _core.OnVote(Large, isLost: true);
        _core.OnRepairEnded(Begin(RepairStage.Damaged), RepairOutcome.Sound, _now);
        var step = Begin(RepairStage.NeedsCopy);

        _core.OnVote(Large, isLost: false);

        Assert.False(_core.OnLeaderRead(step, Read(5, of: 5), _now));
        _now = _core.DueAt(RepairStage.Damaged);
        _core.OnRepairEnded(Begin(RepairStage.Damaged), RepairOutcome.Sound, _now);
        Assert.True(_core.IsSound(Large));
    }

    private static LeaderReading Read(long end, long of) => new(new LeaderEpoch(1), new(end), new(of));

    private void NeedCopy(ReplicaId replica)
    {
        _core.OnDamaged(replica, _now);
        _core.OnRepairEnded(Begin(RepairStage.Damaged), RepairOutcome.NeedsNewFiles, _now);
    }

    private RepairCase Begin(RepairStage stage) => _core.BeginStep(stage, _now = _now.PlusMs(1))!;
}
