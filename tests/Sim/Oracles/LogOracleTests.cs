using Testbed.Foundation;
using Testbed.Log;
using Testbed.Models.Histories;
using Testbed.Sim.Oracles;
using Xunit;

namespace Testbed.Tests.Sim.Oracles;

/// <summary>Each promise of a log has a report that breaks it, and an innocent one next to it.</summary>
public sealed class LogOracleTests
{
    private static readonly NodeId Node = new(1);
    private static readonly TopicPartition Log = new("t", 0);

    private readonly LogOracle _oracle = new(new LogIdentities());

    public LogOracleTests()
    {
        Assert.Null(Check(new LogOpened(Log, At(0), At(0), 0)));
        Assert.Null(Check(Batch(0, 10, epoch: 1)));
        Assert.Null(Check(new LogWritten(Log, At(10), IsSynced: true)));
        Assert.Null(Check(Batch(10, 20, epoch: 1)));
        Assert.Null(Check(new LogWritten(Log, At(20), IsSynced: false)));
    }

    [Fact]
    public void Offsets_are_given_without_gap()
    {
        Assert.Null(Check(Batch(21, 22, epoch: 1)));    // a copy of what was compacted
        Assert.Null(Check(Batch(22, 23, epoch: 1)));
        AssertBroken("L1", Check(Batch(22, 24, epoch: 1)));
    }

    [Fact]
    public void Leader_epochs_never_go_back()
    {
        Assert.Null(Check(Batch(20, 21, epoch: 3)));
        AssertBroken("L3", Check(Batch(21, 22, epoch: 2)));
    }

    [Theory]
    [InlineData(19)]
    [InlineData(20)]
    [InlineData(21)]
    public void What_is_written_goes_up_to_what_is_appended(long end) =>
        AssertBroken("S9", Check(new LogWritten(Log, At(end), IsSynced: true)));

    [Fact]
    public void What_was_synced_is_there_after_a_start()
    {
        Assert.Null(Check(new LogOpened(Log, At(0), At(10), 5)));
        AssertBroken("S1", Check(new LogOpened(Log, At(0), At(9), 5)));
    }

    [Fact]
    public void What_was_cut_on_purpose_is_not_missed()
    {
        Assert.Null(Check(new LogTruncated(Log, At(0), At(4))));
        Assert.Null(Check(new LogOpened(Log, At(0), At(4), 0)));
        AssertBroken("S1", Check(new LogOpened(Log, At(0), At(3), 0)));
    }

    [Fact]
    public void Deleted_records_stay_deleted()
    {
        Assert.Null(Check(new SegmentsDeleted(Log, 1, At(8))));
        AssertBroken("R2", Check(new SegmentsDeleted(Log, 1, At(7))));
        Assert.Null(Check(new SegmentsDeleted(Log, 1, At(9))));
        AssertBroken("R1", Check(new SegmentsDeleted(Log, 1, At(21))));
        AssertBroken("R2", Check(new LogOpened(Log, At(8), At(20), 0)));
    }

    [Fact]
    public void Compaction_stays_within_the_log()
    {
        Assert.Null(Check(new LogCleaned(Log, At(0), At(20), 2, 1, 1)));
        AssertBroken("P7", Check(new LogCleaned(Log, At(0), At(21), 2, 1, 1)));
    }

    [Fact]
    public void An_epoch_gives_an_offset_once_whatever_was_lost()
    {
        Assert.Null(Check(new LogOpened(Log, At(0), At(10), 5)));
        Assert.Null(Check(Batch(10, 12, epoch: 2)));
        Assert.Null(Check(new LogOpened(Log, At(0), At(10), 5)));
        AssertBroken("L4", Check(Batch(10, 11, epoch: 2, crc: 8)));
    }

    [Fact]
    public void An_epoch_gives_an_offset_once_on_all_nodes()
    {
        var other = new NodeId(2);
        Assert.Null(_oracle.Check(other, new LogOpened(Log, At(0), At(10), 0)));
        Assert.Null(_oracle.Check(other, Batch(10, 11, epoch: 2)));
        Assert.Null(Check(new LogOpened(Log, At(0), At(10), 0)));
        Assert.Null(Check(Batch(10, 11, epoch: 2)));
        Assert.Null(Check(new LogTruncated(Log, At(0), At(10))));
        AssertBroken("L4", Check(Batch(10, 11, epoch: 2, crc: 8)));
    }

    /// <summary>After damage, the oracle has forgotten what the leader appended.</summary>
    [Fact]
    public void A_follower_may_append_what_another_has_had_on_its_disk()
    {
        var ahead = new NodeId(2);
        Assert.Null(_oracle.Check(ahead, new LogOpened(Log, At(0), At(25), 0)));
        Assert.Null(_oracle.Check(ahead, Batch(25, 30, epoch: 1)));

        Assert.Null(Check(Batch(20, 25, epoch: 1)));

        Assert.Null(Check(new LogTruncated(Log, At(0), At(20))));
        AssertBroken("L4", Check(Batch(20, 25, epoch: 1, crc: 8)));
    }

    [Fact]
    public void A_gap_does_not_excuse_an_offset_inside_an_earlier_batch()
    {
        var (ahead, behind) = (new NodeId(2), new NodeId(3));
        Assert.Null(_oracle.Check(ahead, new LogOpened(Log, At(0), At(25), 0)));
        Assert.Null(_oracle.Check(ahead, Batch(25, 30, epoch: 1)));
        Assert.Null(_oracle.Check(behind, new LogOpened(Log, At(0), At(15), 0)));

        AssertBroken("L4", _oracle.Check(behind, Batch(15, 16, epoch: 1)));
    }

    [Fact]
    public void What_was_cut_off_stays_away()
    {
        Assert.Null(Check(new LogTruncated(Log, At(0), At(10))));
        AssertBroken("S8", Check(new LogOpened(Log, At(0), At(20), 0)));
    }

    [Fact]
    public void A_crash_in_a_truncation_may_take_the_synced_records_above_its_target()
    {
        Assert.Null(Check(new LogTruncating(Log, At(0))));
        Assert.Null(Check(new LogOpened(Log, At(0), At(0), 0)));
    }

    [Fact]
    public void A_crash_may_leave_an_empty_log_at_the_end_of_a_fetched_snapshot()
    {
        Assert.Null(Check(new LogOpened(Log, At(30), At(30), 0)));
        AssertBroken("S8", Check(new LogOpened(Log, At(30), At(31), 0)));
    }

    /// <summary>Recovery completes the swap after a crash, and reports no end of that compaction.</summary>
    [Theory]
    [InlineData(true, null)]
    [InlineData(false, "L4")]
    public void A_copied_batch_may_differ_once_a_compacted_segment_is_written(bool isWritten, string? broken)
    {
        var follower = new NodeId(2);
        if (isWritten)
        {
            Assert.Null(Check(new CleanedSegmentWritten(Log, At(0))));
        }
        Assert.Null(_oracle.Check(follower, new LogOpened(Log, At(0), At(0), 0)));

        Assert.Equal(broken, _oracle.Check(follower, Batch(0, 10, epoch: 1, crc: 8))?.Id);
    }

    private static void AssertBroken(string id, BrokenPromise? found) => Assert.Equal(id, found?.Id);

    private BrokenPromise? Check(ITraceEvent happened) => _oracle.Check(Node, happened);

    private static Offset At(long offset) => new(offset);

    private static BatchAppended Batch(long offset, long end, int epoch, uint crc = 7) =>
        new(Log, At(offset), At(end), new LeaderEpoch(epoch), crc);
}
