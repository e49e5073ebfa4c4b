using Testbed.Foundation;
using Testbed.Log;
using Testbed.Sim;
using Xunit;

namespace Testbed.Tests.Sim.Oracles;

/// <summary>
/// Tests the oracle that compares responses to clients with the records that would survive a power cut.
/// </summary>
public sealed class StoredLogsTests
{
    private const string First = "t-0/00000000000000000000.log";
    private const string Second = "t-0/00000000000000000003.log";
    private readonly WatchedDisk _node = new();

    [Fact]
    public void What_is_acknowledged_is_synced()
    {
        var file = _node.Open(First);
        _node.Append(file, TinyBatch.Make(0, 2), TinyBatch.Make(2));
        _node.Bench.Sync(file);
        _node.Append(file, TinyBatch.Make(3));
        Acknowledge(0);
        Acknowledge(2);
        _node.AssertInnocent();

        Acknowledge(3);
        _node.AssertBroken("S1");
    }

    [Fact]
    public void A_sync_that_comes_in_time_is_noticed()
    {
        var file = _node.Open(First);
        for (var offset = 0; offset < 100; offset++)
        {
            _node.Append(file, TinyBatch.Make(offset));
            _node.Bench.Sync(file);
            Acknowledge(offset);
        }
        _node.AssertInnocent();
    }

    [Fact]
    public void A_segment_whose_name_may_be_lost_stores_nothing()
    {
        var first = _node.Open(First);
        _node.Append(first, TinyBatch.Make(0, 3));
        _node.Bench.Sync(first);
        var second = _node.Bench.Open(Second);
        _node.Append(second, TinyBatch.Make(3));
        _node.Bench.Sync(second);
        Acknowledge(2);
        _node.AssertInnocent();

        Acknowledge(3);
        _node.AssertBroken("S1");
    }

    [Fact]
    public void Compaction_and_retention_take_nothing_that_is_missed()
    {
        var first = _node.Open(First);
        _node.Append(first, TinyBatch.Make(0), TinyBatch.Make(1, 2));
        _node.Bench.Sync(first);
        Acknowledge(0);
        var second = _node.Open(Second);
        _node.Append(second, TinyBatch.Make(3), TinyBatch.Make(4));
        _node.Bench.Sync(second);
        _node.Bench.Wait(_node.Disk.Rename(First, $"{First}.deleted"));
        Acknowledge(2);
        Acknowledge(4);
        _node.AssertInnocent();
    }

    [Fact]
    public void Without_sync_a_record_is_in_the_file_when_it_is_acknowledged()
    {
        var node = new WatchedDisk(isSyncedTopic: false);
        var file = node.Open(First);
        node.Append(file, TinyBatch.Make(0));
        node.Oracles.OnAcknowledged(Bench.Id, WatchedDisk.Partition, new Offset(0));
        node.AssertInnocent();

        node.Oracles.OnAcknowledged(Bench.Id, WatchedDisk.Partition, new Offset(1));
        node.AssertBroken("S1");
    }

    [Fact]
    public void Without_sync_a_power_cut_may_overtake_the_answer()
    {
        var node = new WatchedDisk(isSyncedTopic: false);
        var file = node.Open(First);
        node.Append(file, TinyBatch.Make(0));
        node.Emit(new LogWritten(WatchedDisk.Partition, new Offset(1), IsSynced: false));
        node.Bench.Crash(CrashKind.PowerCut);
        node.Oracles.OnAcknowledged(Bench.Id, WatchedDisk.Partition, new Offset(0));
        node.AssertInnocent();

        node.Oracles.OnAcknowledged(Bench.Id, WatchedDisk.Partition, new Offset(1));
        node.AssertBroken("S1");
    }

    [Fact]
    public void Consumers_read_what_is_synced()
    {
        var file = _node.Open(First);
        _node.Append(file, TinyBatch.Make(0));
        _node.Bench.Sync(file);
        _node.Append(file, TinyBatch.Make(1));
        _node.Oracles.OnRead(Bench.Id, WatchedDisk.Partition, new Offset(0));
        _node.AssertInnocent();

        _node.Oracles.OnRead(Bench.Id, WatchedDisk.Partition, new Offset(1));
        _node.AssertBroken("F1");
    }

    [Fact]
    public void The_latest_offset_is_that_of_what_is_synced()
    {
        var file = _node.Open(First);
        _node.Append(file, TinyBatch.Make(0));
        _node.Bench.Sync(file);
        _node.Append(file, TinyBatch.Make(1));
        _node.Oracles.OnEndTold(Bench.Id, WatchedDisk.Partition, new Offset(1));
        _node.AssertInnocent();

        _node.Oracles.OnEndTold(Bench.Id, WatchedDisk.Partition, new Offset(2));
        _node.AssertBroken("F8");
    }

    [Theory]
    [InlineData("log-start-offset-checkpoint", 7)]
    [InlineData("log-start-offset-checkpoint", 8)]
    [InlineData("another-checkpoint", 7)]
    public void What_a_client_hears_is_deleted_does_not_come_back(string checkpoint, long begin)
    {
        _node.Open(First);
        var file = _node.Open(checkpoint + ".tmp");
        _node.Bench.Write(file, 0, "0\n1\nt 0 7\n");
        _node.Bench.Sync(file);
        _node.Finish(_node.Disk.Rename(checkpoint + ".tmp", checkpoint));
        _node.Oracles.OnDeleted(Bench.Id, WatchedDisk.Partition, new Offset(begin));
        var isKept = checkpoint.StartsWith("log-start", System.StringComparison.Ordinal) && begin == 7;
        _node.AssertBroken(isKept ? null : "R2");
    }

    [Fact]
    public void The_high_watermark_covers_what_is_synced()
    {
        var file = _node.Open(First);
        _node.Append(file, TinyBatch.Make(0));
        _node.Bench.Sync(file);
        Show(highWatermark: 1, end: 1);
        _node.AssertInnocent();

        _node.Append(file, TinyBatch.Make(1));
        Show(highWatermark: 2, end: 2);
        _node.AssertBroken("F1");
    }

    [Fact]
    public void The_offsets_of_a_partition_stand_in_order()
    {
        Show(highWatermark: 0, end: 1);
        _node.AssertInnocent();

        Show(highWatermark: 2, end: 1);
        _node.AssertBroken("L6");
    }

    [Fact]
    public void Nothing_is_asked_of_a_damaged_disk()
    {
        _node.Open(First);
        _node.Bench.World.Damage.Add(_node.Bench.Device, _node.Bench.World.Now);
        Acknowledge(0);
        _node.AssertInnocent();
    }

    private void Acknowledge(long offset) =>
        _node.Oracles.OnAcknowledged(Bench.Id, WatchedDisk.Partition, new Offset(offset));

    /// <summary>
    /// Sets the node's view and emits an event, because oracles read the view only after events.
    /// </summary>
    private void Show(long highWatermark, long end)
    {
        var bound = new Offset(highWatermark);
        _node.Bench.World.Node(Bench.Id).View = new ShownPartition(new PartitionView(
            WatchedDisk.Partition, "leader", new LeaderEpoch(0), "", default, bound, bound, new Offset(end)));
        _node.Emit(new SegmentsDeleted(WatchedDisk.Partition, 0, default));
        _node.Oracles.OnRest();
    }
}
