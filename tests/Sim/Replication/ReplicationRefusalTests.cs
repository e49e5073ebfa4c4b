using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Models.Replication;
using Xunit;

namespace Testbed.Tests.Sim.Replication;

/// <summary>
/// Tests which steps the trace checker rejects and accepts. Initially node 1 leads epoch 0, nodes 2 and 3 are
/// in sync, and the first record is committed.
/// </summary>
public sealed class ReplicationRefusalTests
{
    private static readonly NodeId One = new(1);
    private static readonly NodeId Two = new(2);
    private static readonly NodeId Three = new(3);
    private static readonly LeaderEpoch First = new(0);
    private static readonly LeaderEpoch Second = new(1);

    private readonly ReplicationTrace _trace = new();
    private int _decisions;

    public ReplicationRefusalTests() => Accept(
        Decide(One, First, [1, 2, 3]),
        _trace.OnLed(One, First, At(0)),
        _trace.OnFollowed(Two, First),
        _trace.OnFollowed(Three, First),
        Append(One, 0, First),
        Append(Two, 0, First),
        Append(Three, 0, First),
        _trace.OnFetched(One, Two, First, At(1)),
        _trace.OnFetched(One, Three, First, At(1)),
        _trace.OnCommitted(One, First, At(1)));

    [Fact]
    public void A_leader_has_what_is_committed()
    {
        Accept(_trace.OnRestarted(Three, At(0), At(0)), Decide(Three, Second, [2, 3]));
        Refuse("I1", "leads epoch 1 without the committed record 0", _trace.OnLed(Three, Second, At(0)));
    }

    [Fact]
    public void Who_is_in_sync_truncates_nothing_committed() => Refuse(
        "I2", "is in sync or eligible without the committed record 0", _trace.OnTruncated(Two, At(0), At(0)));

    /// <summary>Until it is there again the controllers may not know.</summary>
    [Fact]
    public void Who_has_lost_records_is_in_sync_no_more_when_it_is_back()
    {
        Accept(
            _trace.OnRestarted(Three, At(0), At(0)),
            Decide(One, First, [1, 2]),
            _trace.OnFollowed(Three, First),
            _trace.OnRestarted(Two, At(0), At(0)));
        Refuse("I2", "without the committed record 0", _trace.OnFollowed(Two, First));
    }

    [Fact]
    public void Who_is_eligible_is_waited_for()
    {
        Accept(Decide(One, First, [1], [2, 3]), Append(One, 1, First));
        Refuse("I3", "up to 2 without node 2, which is eligible", _trace.OnCommitted(One, First, At(2)));
    }

    [Fact]
    public void A_high_watermark_does_not_fall_in_an_epoch() =>
        Refuse("I4", "lowers its high watermark from 1 to 0", _trace.OnCommitted(One, First, At(0)));

    [Fact]
    public void A_leader_that_was_replaced_commits_nothing_else()
    {
        Accept(
            Append(One, 1, First),
            Decide(Two, Second, [2]),
            _trace.OnLed(Two, Second, At(1)),
            Append(Two, 1, Second),
            _trace.OnCommitted(Two, Second, At(2)));
        Refuse("I4", "commits a different record at offset 1", _trace.OnCommitted(One, First, At(2)));
    }

    [Fact]
    public void Who_is_in_sync_is_waited_for()
    {
        Accept(Append(One, 1, First), Append(Two, 1, First), _trace.OnFetched(One, Two, First, At(2)));
        Refuse("I5", "up to 2 without node 3, which is in sync", _trace.OnCommitted(One, First, At(2)));
    }

    [Fact]
    public void A_leader_counts_only_what_a_follower_has_written()
    {
        Accept(Append(One, 1, First), _trace.OnAppended(Two, At(1), At(2), First, 1));
        Refuse("I5", "node 2 up to 2, which has written 1", _trace.OnFetched(One, Two, First, At(2)));
    }

    [Fact]
    public void Producers_are_told_of_what_is_committed()
    {
        Accept(Append(One, 1, First), _trace.OnAcknowledged(One, First, At(1)));
        Refuse("I6", "everything below 2, and 1 is not committed", _trace.OnAcknowledged(One, First, At(2)));
    }

    [Fact]
    public void Who_comes_into_sync_has_fetched_in_the_epoch()
    {
        Accept(
            Decide(Two, Second, [2]),
            _trace.OnLed(Two, Second, At(1)),
            _trace.OnFollowed(One, Second),
            _trace.OnFetched(Two, One, Second, At(1)),
            Decide(Two, Second, [2, 1]));
        Refuse("I8", "node 3 is in sync, and has not caught up", Decide(Two, Second, [2, 1, 3]));
    }

    [Fact]
    public void A_decision_is_sound_in_itself()
    {
        Refuse("I9", "node 1 leads, and is not in sync", Decide(One, First, [2]));
        Refuse("I9", "node 2 is in both the ISR and the ELR", Decide(One, First, [1, 2], [2]));
        Refuse("I9", "node 4 is in sync or eligible, but is not a replica", Decide(One, First, [1], [4]));
    }

    [Fact]
    public void A_follower_believes_what_is_committed()
    {
        Accept(Append(One, 1, First), Append(Two, 1, First), _trace.OnCommitted(Two, First, At(1)));
        Refuse("I12", "uncommitted record as committed at 1", _trace.OnCommitted(Two, First, At(2)));
    }

    [Fact]
    public void A_leader_truncates_nothing()
    {
        Accept(Append(One, 1, First), Append(Two, 1, First), _trace.OnTruncated(Two, At(0), At(1)));
        Refuse("I12", "truncates its log to 1 as leader", _trace.OnTruncated(One, At(0), At(1)));
    }

    [Fact]
    public void Who_is_elected_was_in_sync_or_eligible()
    {
        Accept(Decide(One, First, [1], [2]), Decide(Two, Second, [2], [1]));
        Refuse("I13", "node 3 is elected, and was neither", Decide(Three, new LeaderEpoch(2), [3]));
    }

    [Fact]
    public void A_new_replica_is_not_in_sync_at_once() => Refuse(
        "I14", "node 4 joins the replicas and the ISR in one change",
        Decide(One, First, [1, 2, 3, 4], replicas: [1, 2, 3, 4]));

    [Fact]
    public void An_epoch_has_one_leader()
    {
        Refuse("C1", "leads epoch 0, which is node 1's", _trace.OnLed(Two, First, At(1)));
        Refuse("C1", "node 2 replaces leader 1 in the same epoch", Decide(Two, First, [1, 2, 3]));
    }

    [Fact]
    public void Epochs_do_not_go_back()
    {
        Accept(Decide(Two, Second, [2, 3]), _trace.OnFollowed(One, Second));
        Refuse("C2", "goes back from epoch 1 to 0", _trace.OnFollowed(One, First));
        Refuse("C2", "epochs do not follow", Decide(One, First, [1]));
    }

    /// <summary>Compaction leaves gaps, which leaders do not make.</summary>
    [Fact]
    public void Batches_come_to_the_end_of_a_log()
    {
        Accept(Append(Two, 5, First));
        Refuse("L1", "appends at 5, and its log ends at 6", Append(Two, 5, First));
        Refuse("L1", "appends at 5, and its log ends at 1", Append(One, 5, First));
    }

    /// <summary>
    /// Records that the new leader lacks are lost, and later steps of the old leader are ignored.
    /// </summary>
    [Fact]
    public void An_unclean_election_begins_anew()
    {
        Accept(
            _trace.OnRestarted(Three, At(0), At(0)),
            Decide(Three, Second, [3], isUnclean: true),
            Append(One, 1, First),
            _trace.OnCommitted(One, First, At(2)),
            _trace.OnLed(Three, Second, At(0)),
            Append(Three, 0, Second),
            _trace.OnCommitted(Three, Second, At(1)),
            _trace.OnAcknowledged(Three, Second, At(1)),
            _trace.OnFollowed(One, Second),
            _trace.OnTruncated(One, At(0), At(0)),
            Append(One, 0, Second),
            _trace.OnFetched(Three, One, Second, At(1)),
            Decide(Three, Second, [3, 1], isUnclean: false));
        Refuse("I2", "without the committed record 0", _trace.OnTruncated(One, At(0), At(0)));
    }

    /// <summary>Its leader has deleted what would come next.</summary>
    [Fact]
    public void A_follower_may_begin_anew_where_its_leader_begins() => Accept(
        Decide(One, First, [1, 2]),
        Append(One, 1, First),
        Append(Two, 1, First),
        _trace.OnFetched(One, Two, First, At(2)),
        _trace.OnCommitted(One, First, At(2)),
        _trace.OnDeletedBelow(One, At(2)),
        _trace.OnTruncated(Three, At(2), At(2)),
        _trace.OnFetched(One, Three, First, At(2)),
        Decide(One, First, [1, 2, 3]));

    /// <summary>It was sent before, and said what was so then.</summary>
    [Fact]
    public void A_fetch_may_come_after_its_sender_was_restarted() => Accept(
        Append(One, 1, First),
        Append(Two, 1, First),
        Decide(One, First, [1, 3]),
        _trace.OnRestarted(Two, At(0), At(0)),
        _trace.OnFollowed(Two, First),
        _trace.OnFetched(One, Two, First, At(2)));

    private static Offset At(long offset) => new(offset);

    private static List<NodeId> Nodes(int[] numbers) =>
        [.. numbers.Select(static number => new NodeId(number))];

    private static void Accept(params BrokenPromise?[] steps) => Assert.All(steps, Assert.Null);

    private static void Refuse(string id, string words, BrokenPromise? step)
    {
        Assert.Equal(id, step?.Id);
        Assert.Contains(words, step!.Words);
    }

    private BrokenPromise? Decide(
        NodeId leader,
        LeaderEpoch epoch,
        int[] isr,
        int[]? eligible = null,
        int[]? replicas = null,
        bool isUnclean = false) => _trace.OnDecided(new PartitionDecision(
            leader,
            epoch,
            _decisions++,
            Nodes(replicas ?? [1, 2, 3]),
            Nodes(isr),
            Nodes(eligible ?? []),
            isUnclean));

    private BrokenPromise? Append(NodeId node, long offset, LeaderEpoch epoch) =>
        _trace.OnAppended(node, At(offset), At(offset + 1), epoch, crc: 1)
            ?? _trace.OnWritten(node, At(offset + 1));
}
