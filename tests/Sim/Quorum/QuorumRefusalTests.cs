using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Models.Quorum;
using Xunit;

namespace Testbed.Tests.Sim.Quorum;

/// <summary>
/// Tests which steps the trace checker rejects and accepts. Initially node 1 leads epoch 1 and has two
/// entries, the first committed by nodes 1 and 2.
/// </summary>
public sealed class QuorumRefusalTests
{
    private static readonly NodeId One = new(1);
    private static readonly NodeId Two = new(2);
    private static readonly NodeId Three = new(3);
    private static readonly NodeId Observer = new(4);
    private static readonly LeaderEpoch First = new(1);
    private static readonly LeaderEpoch Second = new(2);

    private readonly QuorumTrace _trace = new([One, Two, Three]);

    public QuorumRefusalTests() => Accept(
        _trace.OnVoted(One, First, One),
        _trace.OnVoted(Two, First, One),
        _trace.OnElected(One, First),
        _trace.OnAppended(One, new Offset(0), First),
        _trace.OnFlushed(One, new Offset(1)),
        _trace.OnAppended(Two, new Offset(0), First),
        _trace.OnFlushed(Two, new Offset(1)),
        _trace.OnCommitted(One, new Offset(1)),
        _trace.OnAppended(One, new Offset(1), First));

    [Fact]
    public void A_node_does_not_go_back_to_an_earlier_epoch()
    {
        Accept(_trace.OnVoted(Three, Second, Three), _trace.OnEpoch(Two, Second));
        Refuse("K3: node 2 goes back from epoch 2 to 1", _trace.OnEpoch(Two, First));
    }

    [Fact]
    public void A_vote_needs_a_candidate() => Refuse(
        "K2: node 3 votes for node 2, who does not stand for election in epoch 1",
        _trace.OnVoted(Three, First, Two));

    [Fact]
    public void Only_voters_vote() => Refuse(
        "K2: node 4 votes in epoch 1, and is no voter",
        _trace.OnVoted(Observer, First, One));

    [Fact]
    public void An_epoch_has_one_leader()
    {
        Accept(_trace.OnVoted(Three, First, Three));
        Refuse(
            "K1: node 1 is elected in epoch 1, which node 1 has led",
            _trace.OnElected(One, First));
    }

    [Fact]
    public void What_is_flushed_survives_a_crash_and_the_rest_may_be_lost()
    {
        Accept(_trace.OnRestarted(One, new Offset(1)));
        Refuse(
            "S1: node 2 had flushed 1 of 1 entries, and has 0 after a crash",
            _trace.OnRestarted(Two, new Offset(0)));
    }

    [Fact]
    public void A_restarted_leader_appends_nothing()
    {
        Accept(_trace.OnRestarted(One, new Offset(1)));
        Refuse(
            "K5: node 1 appends an entry of epoch 1, which it does not lead",
            _trace.OnAppended(One, new Offset(1), First));
    }

    [Fact]
    public void Nothing_committed_is_truncated() => Refuse(
        "K6: node 2 truncates the committed entry at 0",
        _trace.OnTruncated(Two, new Offset(0)));

    [Fact]
    public void What_the_leader_has_is_not_truncated()
    {
        Accept(_trace.OnAppended(Two, new Offset(1), First));
        Refuse(
            "K6: node 2 truncates the entry at 1, and no leader of epoch 1 lacks it",
            _trace.OnTruncated(Two, new Offset(1)));
    }

    [Fact]
    public void Only_what_is_committed_is_taken_for_it()
    {
        Accept(_trace.OnAppended(Two, new Offset(1), First), _trace.OnCommitted(Two, new Offset(1)));
        Refuse(
            "K4: node 2 treats an uncommitted entry as committed at 1",
            _trace.OnCommitted(Two, new Offset(2)));
    }

    [Fact]
    public void A_snapshot_holds_what_is_committed()
    {
        Accept(
            _trace.OnEpoch(Observer, First),
            _trace.OnSnapshotLoaded(Observer, new Offset(1)),
            _trace.OnAppended(Observer, new Offset(1), First));
        Refuse(
            "K4: node 3 loads a snapshot up to 2, with high watermark 0 and 1 committed entries",
            _trace.OnSnapshotLoaded(Three, new Offset(2)));
    }

    /// <summary>It has a snapshot of all that is committed then, and not of more.</summary>
    [Fact]
    public void A_log_that_is_found_empty_begins_behind_a_snapshot()
    {
        Accept(_trace.OnRestartedEmpty(Three, new Offset(1)), _trace.OnRestartedEmpty(Two, new Offset(1)));
        Refuse(
            "K4: node 3 loads a snapshot up to 2, with high watermark 0 and 1 committed entries",
            _trace.OnRestartedEmpty(Three, new Offset(2)));
    }

    [Fact]
    public void A_snapshot_may_have_replaced_a_longer_log_that_diverged() => Accept(
        _trace.OnAppended(One, new Offset(2), First),
        _trace.OnVoted(Two, Second, Two),
        _trace.OnVoted(Three, Second, Two),
        _trace.OnElected(Two, Second),
        _trace.OnAppended(Two, new Offset(1), Second),
        _trace.OnFlushed(Two, new Offset(2)),
        _trace.OnAppended(Three, new Offset(0), First),
        _trace.OnAppended(Three, new Offset(1), Second),
        _trace.OnFlushed(Three, new Offset(2)),
        _trace.OnCommitted(Two, new Offset(2)),
        _trace.OnAppended(Two, new Offset(2), Second),
        _trace.OnEpoch(One, Second),
        _trace.OnRestartedEmpty(One, new Offset(2)),
        _trace.OnAppended(One, new Offset(2), Second));

    [Fact]
    public void An_observer_does_not_count()
    {
        Accept(
            _trace.OnFlushed(One, new Offset(2)),
            _trace.OnEpoch(Observer, First),
            _trace.OnAppended(Observer, new Offset(0), First, count: 2),
            _trace.OnFlushed(Observer, new Offset(2)));
        Refuse(
            "K4: node 1 commits up to 2, which 1 voters have flushed",
            _trace.OnCommitted(One, new Offset(2)));
    }

    private static void Accept(params BrokenPromise?[] steps) =>
        Assert.All(steps, Assert.Null);

    private static void Refuse(string words, BrokenPromise? step) => Assert.Equal(words, step?.ToString());
}
