using Testbed.Foundation;
using Testbed.Log;
using Testbed.Sim.Oracles;
using Testbed.Sim;
using Xunit;

namespace Testbed.Tests.Sim.Oracles;

/// <summary>Promises about the order in which a node does things to its disk.</summary>
public sealed class DiskOracleTests
{
    private const string Segment = "t-0/00000000000000000000.log";
    private const string Marker = ".kafka_cleanshutdown";
    private readonly WatchedDisk _node = new();

    [Fact]
    public void Bytes_given_to_a_write_stay_as_they_are_until_it_completes()
    {
        var bytes = new byte[8];
        var writing = _node.Disk.Write(_node.Open("file"), 0, [bytes]);
        bytes[3] = 1;
        _node.Finish(writing);
        _node.AssertBroken("L9");
    }

    [Fact]
    public void A_file_is_synced_before_it_replaces_another()
    {
        Replace("meta.properties", isSynced: true);
        Replace("cleaner-offset-checkpoint", isSynced: true);
        _node.AssertInnocent();

        Replace("meta.properties", isSynced: false);
        _node.AssertBroken("S5");
    }

    [Fact]
    public void A_checkpoint_is_not_written_in_place()
    {
        var file = _node.Open("t-0/leader-epoch-checkpoint");
        _node.AssertInnocent();

        _node.Finish(_node.Disk.Write(file, 0, [new byte[1]]));
        _node.AssertBroken("S5");
    }

    [Fact]
    public void The_marker_of_a_clean_stop_comes_when_all_is_synced()
    {
        var file = _node.Open(Segment);
        _node.Append(file, TinyBatch.Make(0));
        _node.Bench.Sync(file);
        _node.Open("t-0/00000000000000000001.snapshot");
        Replace(Marker, isSynced: true);
        _node.AssertInnocent();

        _node.Bench.Wait(_node.Disk.Delete(Marker));
        _node.Append(file, TinyBatch.Make(1));
        Replace(Marker, isSynced: true);
        _node.AssertBroken("S3");
    }

    /// <summary>All is synced, as in a topic with durability=fsync at any time.</summary>
    [Fact]
    public void The_marker_of_a_clean_stop_comes_when_logs_are_closed()
    {
        var file = _node.Open(Segment);
        _node.Append(file, TinyBatch.Make(0));
        _node.Bench.Sync(file);
        Replace(Marker, isSynced: true);
        _node.AssertBroken("S3");
    }

    [Fact]
    public void No_marker_of_a_clean_stop_comes_into_a_directory_that_has_failed()
    {
        _node.Emit(new LogDirectoryFailed(_node.Disk.Name, "reason"));
        Replace(Marker, isSynced: true);
        _node.AssertBroken("S3");
    }

    [Fact]
    public void Nothing_is_written_while_the_marker_is_there()
    {
        var file = _node.Open(Segment);
        Replace(Marker, isSynced: true);
        _node.AssertInnocent();

        _node.Finish(_node.Disk.Write(file, 0, [TinyBatch.Make(0)]));
        _node.AssertBroken("S3");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_marker_is_gone_for_good_before_a_log_is_opened(bool isDeletionSynced)
    {
        _node.Open(Segment);
        Replace(Marker, isSynced: true);
        _node.Bench.Crash(CrashKind.Process);
        _node.Bench.Wait(_node.Disk.Delete(Marker));
        if (isDeletionSynced)
        {
            _node.Bench.SyncDirectory();
        }
        _node.AssertInnocent();

        _node.Finish(_node.Disk.Open(Segment, OpenMode.Existing));
        _node.AssertBroken(isDeletionSynced ? null : "S3");
    }

    [Theory]
    [InlineData(DiskRequestKind.Write)]
    [InlineData(DiskRequestKind.Sync)]
    public void A_directory_that_has_failed_is_not_written_until_the_next_start(DiskRequestKind kind)
    {
        var file = _node.Open(Segment);
        FailOnce(kind, file);
        _node.Bench.Crash(kind == DiskRequestKind.Sync ? CrashKind.PowerCut : CrashKind.Process);
        file = _node.Open(Segment);
        _node.Append(file, TinyBatch.Make(0));
        _node.AssertInnocent();

        FailOnce(kind, file);
        _node.Finish(_node.Disk.Write(file, 0, [TinyBatch.Make(0)]));
        _node.AssertBroken("S4");
    }

    [Fact]
    public void After_a_failed_sync_a_restart_of_the_node_alone_does_not_bring_the_directory_back()
    {
        FailOnce(DiskRequestKind.Sync, _node.Open(Segment));
        _node.Bench.Crash(CrashKind.Process);
        _node.AssertInnocent();

        _node.Finish(_node.Disk.Open(Segment, OpenMode.Existing));
        _node.AssertBroken("S4");
    }

    [Fact]
    public void Nothing_counts_as_written_after_its_sync_has_failed()
    {
        var file = _node.Open(Segment);
        _node.Append(file, TinyBatch.Make(0));
        FailOnce(DiskRequestKind.Sync, file);
        _node.AssertInnocent();

        _node.Emit(new LogWritten(WatchedDisk.Partition, new Offset(1), IsSynced: true));
        _node.AssertBroken("S4");
    }

    [Fact]
    public void All_below_a_recovery_point_is_synced()
    {
        var file = _node.Open(Segment);
        _node.Append(file, TinyBatch.Make(0));
        _node.Bench.Sync(file);
        _node.Append(file, TinyBatch.Make(1));
        Replace("recovery-point-offset-checkpoint", isSynced: true, "0\n1\nt 0 1\n");
        _node.AssertInnocent();

        Replace("recovery-point-offset-checkpoint", isSynced: true, "0\n1\nt 0 2\n");
        _node.AssertBroken("S6");
    }

    [Fact]
    public void The_recovery_point_of_a_replaced_log_counts_once_the_node_has_opened_it()
    {
        _node.Open(Segment);
        _node.Emit(new ReplicaReplaced(WatchedDisk.Partition));
        Replace("recovery-point-offset-checkpoint", isSynced: true, "0\n1\nt 0 2\n");
        _node.AssertInnocent();

        _node.Emit(new LogOpened(WatchedDisk.Partition, default, default, 0));
        Replace("recovery-point-offset-checkpoint", isSynced: true, "0\n1\nt 0 2\n");
        _node.AssertBroken("S6");
    }

    [Fact]
    public void Compaction_leaves_the_newest_segment_alone()
    {
        _node.Open(Segment);
        _node.Open("t-0/00000000000000000007.log");
        _node.Emit(new BatchAppended(WatchedDisk.Partition, default, new Offset(9), new LeaderEpoch(0), 0));
        _node.Emit(new LogWritten(WatchedDisk.Partition, new Offset(9), IsSynced: true));
        _node.Emit(new LogCleaned(WatchedDisk.Partition, default, new Offset(7), 0, 0, 0));
        _node.AssertInnocent();

        _node.Emit(new LogCleaned(WatchedDisk.Partition, default, new Offset(8), 0, 0, 0));
        _node.AssertBroken("P3");
    }

    [Theory]
    [InlineData(IoStatus.NoSpace, null)]
    [InlineData(IoStatus.Failed, "S4")]
    public void A_move_that_finds_no_room_does_not_fail_its_directory(IoStatus status, string? broken)
    {
        var file = _node.Open(Segment);
        _node.Bench.Wait(_node.Disk.CreateDirectory("u-0.id-future"));
        var copy = _node.Open("u-0.id-future/00000000000000000000.log");
        _node.Bench.Device.Faults = FaultOn.Once(DiskRequestKind.Write, new DiskFault(status));
        _node.Finish(_node.Disk.Write(copy, 0, [TinyBatch.Make(0)]));

        _node.Finish(_node.Disk.Write(file, 0, [TinyBatch.Make(0)]));

        _node.AssertBroken(broken);
    }

    private void Replace(string name, bool isSynced, string text = "text") =>
        _node.Replace(name, text, isSynced);

    private void FailOnce(DiskRequestKind kind, IFile file)
    {
        _node.Bench.Device.Faults = FaultOn.Once(kind, new DiskFault(IoStatus.Failed));
        _node.Finish(kind == DiskRequestKind.Sync
            ? _node.Disk.Sync(file)
            : _node.Disk.Write(file, 0, [TinyBatch.Make(0)]));
        _node.Bench.Device.Faults = null;
    }
}
