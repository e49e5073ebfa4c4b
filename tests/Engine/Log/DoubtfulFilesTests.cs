using System.Text;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Sim;
using Testbed.Tests.Engine.Node;
using Testbed.Wire.Records;
using Xunit;

namespace Testbed.Tests.Engine.Log;

/// <summary>Recovery and truncation meet files that are damaged, unreadable or too old.</summary>
public sealed class DoubtfulFilesTests
{
    private const string Segment = "t-0/00000000000000000000.log";
    private const string Epochs = $"t-0/{LeaderEpochCheckpoint.FileName}";
    private const int Count = 6;

    private readonly LogBench _bench = new(1);

    public DoubtfulFilesTests()
    {
        for (var i = 0; i < Count; i++)
        {
            _bench.AppendAndWait("x");
        }
    }

    private int BatchBytes => _bench.Device.Contents(Segment)!.Length / Count;

    [Fact]
    public void A_truncation_that_meets_a_damaged_offset_takes_the_log_offline()
    {
        _bench.Overwrite(Segment, (3 * BatchBytes) + 7, 1);    // the batch at offset 3 claims offset 1

        Assert.Equal(IoStatus.Failed, _bench.Wait(_bench.Log.TruncateTo(new Offset(5))));
        Assert.True(_bench.Log.IsOffline);
    }

    /// <summary>The next start may read the file, and would miss the records below its entry.</summary>
    [Fact]
    public void A_truncation_replaces_a_recovery_point_that_could_not_be_read()
    {
        _bench.Wait(_bench.Place.RecoveryPoints.Save(LogBench.Name, new Offset(Count)));
        _bench.Crash(CrashKind.Process);
        _bench.Device.Faults = new FailingRequests(DiskRequestKind.Read, count: 1);
        Assert.Equal(IoStatus.Failed, _bench.Wait(_bench.Place.RecoveryPoints.Read()));

        Assert.Equal(IoStatus.Ok, _bench.Wait(_bench.Log.TruncateTo(new Offset(2))));

        _bench.Crash(CrashKind.Process);
        Assert.Equal(IoStatus.Ok, _bench.Wait(_bench.Place.RecoveryPoints.Read()));
        Assert.InRange(_bench.Place.RecoveryPoints.Of(LogBench.Name).Value, 0, 2);
    }

    [Fact]
    public void A_truncation_saves_a_recovery_point_that_is_lowered_only_in_memory()
    {
        _bench.Wait(_bench.Place.RecoveryPoints.Save(LogBench.Name, new Offset(Count)));
        _bench.Place.RecoveryPoints.Set(LogBench.Name, Offset.Zero);

        Assert.Equal(IoStatus.Ok, _bench.Wait(_bench.Log.TruncateTo(new Offset(2))));

        _bench.Crash(CrashKind.Process);
        Assert.Equal(IoStatus.Ok, _bench.Wait(_bench.Place.RecoveryPoints.Read()));
        Assert.Equal(Offset.Zero, _bench.Place.RecoveryPoints.Of(LogBench.Name));
    }

    [Fact]
    public void A_forgotten_recovery_point_counts_until_the_file_is_written()
    {
        var points = _bench.Place.RecoveryPoints;
        _bench.Wait(points.Save(LogBench.Name, new Offset(Count)));

        _ = points.Forget(LogBench.Name);

        Assert.True(points.MayBeAbove(LogBench.Name, Offset.Zero));
    }

    [Fact]
    public void A_saved_epoch_above_that_of_the_metadata_is_read_from_the_batches_again()
    {
        TrustAll();
        _bench.Wait(_bench.Log.Roll());
        _bench.Create(Epochs, Encoding.ASCII.GetBytes("0\n1\n64 0\n"));
        _bench.Crash(CrashKind.Process);

        Assert.Equal((null, 0), (_bench.Log.OfflineReason, _bench.Log.Epochs.Latest.Value));
    }

    [Fact]
    public void A_trusted_batch_with_an_epoch_above_that_of_the_metadata_takes_the_log_offline()
    {
        _bench.AppendKeyed("x", epoch: 64);
        TrustAll();
        _bench.Wait(_bench.Log.Roll());
        _bench.Crash(CrashKind.Process);

        Assert.Contains("leader epoch 64", _bench.Log.OfflineReason);
    }

    [Fact]
    public void An_older_copy_is_opened_after_a_clean_stop_if_another_replica_can_refill_it()
    {
        TrustAll();
        _bench.Overwrite(Segment, Count * BatchBytes, 1, 2, 3);    // the copy was made during a write
        _bench.Opening = _bench.Opening with
        {
            IsClean = true, MayLackRecords = true, RecoveryPoint = new Offset(2 * Count),
        };
        _bench.Crash(CrashKind.Process);

        Assert.Null(_bench.Log.OfflineReason);
        Assert.Equal((true, Count), (_bench.Log.LacksRecords, _bench.Log.EndOffset.Value));
    }

    /// <summary>Without its entry, the aborted record would look committed.</summary>
    [Fact]
    public void A_read_error_in_recovery_loses_no_aborted_transaction()
    {
        const string Index = "t-0/00000000000000000000.txnindex";
        var producer = RecordBatchOptions.Default with
        {
            ProducerId = 7, ProducerEpoch = 0, BaseSequence = 0, IsTransactional = true,
        };
        _bench.Append(producer, 0, "aborted");
        _bench.AppendAbort(producer);
        TrustAll();
        _bench.AppendAndWait("x");
        var reads = 0;
        for (var failing = 1; failing <= reads + 1; failing++)
        {
            reads = 0;
            _bench.Device.Faults = new RefusedRequests(
                IoStatus.Failed,
                request => request is { Kind: DiskRequestKind.Read, Path: Index } && ++reads == failing);
            _bench.Crash(CrashKind.Process);

            Assert.NotEqual(0, reads);
            Assert.True(_bench.Log.IsOffline || _bench.Log.Store.Active.Aborted!.Count == 1);
        }
    }

    private void TrustAll()
    {
        Assert.True(_bench.Wait(_bench.Log.Flush()));
        _bench.Opening = _bench.Opening with { RecoveryPoint = _bench.Log.EndOffset };
    }
}
