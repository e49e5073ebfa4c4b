using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Quorum;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Engine.Node.Quorum;

/// <summary>One replica of three, with the other two played by the test.</summary>
public sealed class RaftCoreTests
{
    private static readonly ReplicaKey Self = Key(1);
    private static readonly ReplicaKey Other = Key(2);
    private static readonly VoterSet Voters = VoterSet.Of([new(Self), new(Other), new(Key(3))]);
    private static readonly RaftTimeouts Timeouts = new();

    private Instant _now = new(0);

    [Fact]
    public void A_vote_is_on_the_disk_before_it_leaves()
    {
        var core = Start(ElectionState.Initial);
        core.OnCall(_now, Vote(epoch: 1, isPreVote: false), token: 5);

        var effects = core.TakeEffects();
        Assert.Equal(new LeaderEpoch(1), effects.OfType<SaveState>().Last().State.Epoch);
        Assert.Equal(Other, effects.OfType<SaveState>().Last().State.VotedFor);
        var answer = Assert.IsType<SendResponse>(effects[^1]);
        Assert.True(Assert.IsType<QuorumVoteResponse>(answer.Reply).IsGranted);
    }

    [Fact]
    public void A_pre_vote_changes_no_epoch_at_either_end()
    {
        var core = Start(ElectionState.Initial);
        core.OnCall(_now, Vote(epoch: 3, isPreVote: true), token: 5);
        Wait(core);

        Assert.Equal(RaftRole.Prospective, core.Role);
        Assert.Equal(ElectionState.Initial, core.State);
        Assert.Empty(core.TakeEffects().OfType<SaveState>());
    }

    [Fact]
    public void A_replica_that_hears_from_its_leader_refuses_pre_votes()
    {
        var core = Start(ElectionState.Initial);
        core.OnCall(_now, new BeginQuorumEpochCall("cluster", Key(3), Self, new LeaderEpoch(1)), 1);
        var fetch = core.TakeEffects().OfType<Ask>().Last().Call;
        Assert.True(HasPromise(core));

        core.OnResponse(_now, fetch, new QuorumFetchResponse(new LeaderEpoch(1), new NodeId(3), Offset.Zero));
        Assert.False(HasPromise(core));
    }

    [Fact]
    public void A_replica_that_is_cut_off_returns_to_its_leader_but_does_not_call_it_live()
    {
        var core = Start(ElectionState.Initial);
        core.OnCall(_now, new BeginQuorumEpochCall("cluster", Key(3), Self, new LeaderEpoch(1)), 1);
        var fetch = core.TakeEffects().OfType<Ask>().Last().Call;
        core.OnResponse(_now, fetch, new QuorumFetchResponse(new LeaderEpoch(1), new NodeId(3), Offset.Zero));
        Assert.Equal(new NodeId(3), core.LiveLeader);

        Wait(core, RaftRole.Follower);
        Wait(core, RaftRole.Prospective);

        Assert.Equal((new NodeId(3), NodeId.None), (core.Leader, core.LiveLeader));
    }

    [Fact]
    public void A_leader_that_a_majority_does_not_ask_steps_down()
    {
        var core = StartLeader();
        _now = _now.PlusMs(Timeouts.CheckQuorumMs - 1);
        core.OnTime(_now);
        Assert.Equal(RaftRole.Leader, core.Role);

        _now = _now.PlusMs(1);
        core.OnTime(_now);
        Assert.Equal(RaftRole.Unattached, core.Role);
        var calls = core.TakeEffects().OfType<Ask>().Select(static ask => ask.Call);
        Assert.Equal([Other, Key(3)], calls.OfType<EndQuorumEpochCall>().Select(static call => call.To));
    }

    [Fact]
    public void A_leader_that_was_started_anew_does_not_lead_its_epoch_any_more()
    {
        var state = StartLeader().State;
        var core = Start(state);
        Assert.Equal(RaftRole.Unattached, core.Role);

        core.OnCall(_now, Fetch(state.Epoch, 0), 1);
        Assert.Equal(
            ErrorCode.NotLeaderOrFollower, core.TakeEffects().OfType<SendResponse>().Last().Reply.Error);
    }

    [Fact]
    public void A_leader_commits_what_a_majority_acknowledges_and_answers_those_who_wait()
    {
        var core = StartLeader();
        core.OnFlushed(_now, core.Log.End);
        Assert.Equal(Offset.Zero, core.HighWatermark);

        core.OnCall(_now, Fetch(core.State.Epoch, core.Log.End.Value), 1);
        Assert.Equal(core.Log.End, core.HighWatermark);
        var reply =
            Assert.IsType<QuorumFetchResponse>(core.TakeEffects().OfType<SendResponse>().Last().Reply);
        Assert.Equal(core.Log.End, reply.HighWatermark);
    }

    private static ReplicaKey Key(int id) => new(new NodeId(id), new Uuid(1, (ulong)id));

    private static VoteCall Vote(int epoch, bool isPreVote) => new(
        "cluster", Other, Self, new LeaderEpoch(epoch), new EpochStart(default, Offset.Zero), isPreVote);

    /// <summary>Whether another replica would have the vote.</summary>
    private bool HasPromise(RaftCore core)
    {
        core.OnCall(_now, Vote(epoch: 1, isPreVote: true), 2);
        return core.TakeEffects().OfType<SendResponse>().Last().Reply
            is QuorumVoteResponse { IsGranted: true };
    }

    private static FetchCall Fetch(LeaderEpoch epoch, long end) => new(
        "cluster",
        Other,
        Self,
        epoch,
        new EpochStart(end == 0 ? default : epoch, new Offset(end)),
        Offset.Zero,
        MaxWaitMs: 500);

    private RaftCore Start(ElectionState state) => new(
        new ReplicaSettings("cluster", Self, Timeouts),
        state,
        LogOutline.Empty,
        new VoterHistory(Voters),
        new Prng(1),
        _now);

    /// <summary>Elected with the votes of all.</summary>
    private RaftCore StartLeader()
    {
        var core = Start(ElectionState.Initial);
        while (core.Role != RaftRole.Leader)
        {
            var calls = core.TakeEffects().OfType<Ask>().Select(static ask => ask.Call);
            var votes = calls.OfType<VoteCall>().ToList();
            foreach (var call in votes)
            {
                core.OnResponse(_now, call, new QuorumVoteResponse(call.Epoch, NodeId.None, IsGranted: true));
            }
            if (votes.Count == 0)
            {
                Wait(core);
            }
        }
        return core;
    }

    /// <summary>Until the replica has lost its patience.</summary>
    private void Wait(RaftCore core, RaftRole role = RaftRole.Unattached)
    {
        while (core.Role == role)
        {
            _now = core.Deadline;
            core.OnTime(_now);
        }
    }
}
