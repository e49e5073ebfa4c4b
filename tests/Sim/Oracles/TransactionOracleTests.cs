using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Coordinators;
using Testbed.Node.Replication;
using Testbed.Node.Transactions;
using Testbed.Wire.Records;
using Xunit;

namespace Testbed.Tests.Sim.Oracles;

/// <summary>
/// Each test reports the events of a broker that makes one mistake. Planted bugs cover the oracles that need
/// clients, groups or compaction: T11, F2, G9, P5 and P8.
/// </summary>
public sealed class TransactionOracleTests
{
    private const string Id = "writer";
    private static readonly TopicPartition States = new("__transaction_state", 0);
    private static readonly TopicPartition Data = WatchedDisk.Partition;
    private static readonly ProducerId Producer = new(7);
    private static readonly LeaderEpoch Epoch = new(0);

    private readonly WatchedDisk _node = new(isSyncedTopic: false);
    private Offset _statesEnd;
    private Offset _dataEnd;

    public TransactionOracleTests()
    {
        _node.Emit(new TransactionsLoaded(States, new TransactionTable()));
        Write(TransactionStatus.Empty, epoch: 0);
        Write(TransactionStatus.Ongoing, epoch: 0, Data);
        Append(epoch: 0);
        _node.AssertInnocent();
    }

    [Fact]
    public void Data_of_a_fenced_epoch_shows()
    {
        Commit();
        Append(epoch: 0);
        _node.AssertBroken("T3");
    }

    [Fact]
    public void Data_without_a_transaction_shows()
    {
        Commit();
        Append(epoch: 1);
        _node.AssertBroken("T4");
    }

    [Fact]
    public void A_marker_against_the_decision_shows()
    {
        Write(TransactionStatus.PrepareAbort, epoch: 1, Data);
        Append(epoch: 1, ControlRecordType.Commit);
        _node.AssertBroken("T5");
    }

    [Fact]
    public void A_repeated_marker_that_ends_the_next_transaction_shows()
    {
        Commit();
        Write(TransactionStatus.Ongoing, epoch: 1, Data);
        Append(epoch: 1);
        Append(epoch: 1, ControlRecordType.Commit);
        _node.AssertBroken("T6");
    }

    [Theory]
    [InlineData(false, 0, null)]
    [InlineData(false, 1, "T7")]
    [InlineData(true, 2, null)]
    [InlineData(true, 0, "T7")]
    public void The_last_stable_offset_follows_the_marker(bool isEnded, long stable, string? expected)
    {
        if (isEnded)
        {
            Commit();
        }

        // The records are not on the disk, which the other oracles allow only for a deleted log.
        _node.Finish(_node.Disk.Rename("t-0", "gone"));
        _node.Bench.World.Node(_node.Bench.Shard.Id.Node).View = new ShownPartition(
            new(Data, "leader", Epoch, "1", Offset.Zero, new Offset(stable), _dataEnd, _dataEnd));
        _node.Emit(new LogStartMoved(Data, Offset.Zero));
        _node.Oracles.OnRest();
        _node.AssertBroken(expected);
    }

    [Fact]
    public void An_epoch_that_is_issued_twice_shows()
    {
        Commit();
        Write(TransactionStatus.Empty, epoch: 1);
        _node.AssertBroken("T8");
    }

    [Fact]
    public void A_transaction_that_loses_a_partition_shows()
    {
        Write(TransactionStatus.PrepareCommit, epoch: 1);
        _node.AssertBroken("T9");
    }

    [Fact]
    public void A_coordinator_that_loads_less_than_its_log_shows()
    {
        _node.Emit(new TransactionsLoaded(States, new TransactionTable()));
        _node.AssertBroken("T9");
    }

    private void Commit()
    {
        Write(TransactionStatus.PrepareCommit, epoch: 1, Data);
        Append(epoch: 1, ControlRecordType.Commit);
        Write(TransactionStatus.CompleteCommit, epoch: 1);
        _node.AssertInnocent();
    }

    private void Write(TransactionStatus status, short epoch, params TopicPartition[] partitions)
    {
        _node.Emit(new TransactionWritten(States, Id, new TransactionEntry
        {
            Producer = new ProducerStamp(Producer, epoch),
            Status = status,
            Partitions = [.. partitions],
            TimeoutMs = 1_000,
            UpdatedMs = 0,
            IsVersion2 = true,
        }));
        _node.Emit(new BatchAppended(States, _statesEnd, _statesEnd += 1, Epoch, Crc: 0));
        _node.Emit(new HighWatermarkMoved(States, Epoch, IsLeader: true, _statesEnd));
    }

    private void Append(short epoch, ControlRecordType? marker = null)
    {
        var batch = new StoredBatch(
            _dataEnd, _dataEnd += 1, 0, Epoch, 0, new SequencedBatch(Producer, epoch, 0, 0), Crc: 0);
        _node.Emit(new BatchAppended(Data, batch.BaseOffset, _dataEnd, Epoch, Crc: 0));
        _node.Emit(new TransactionalBatchAppended(Data, batch, marker is { } type ? new(type, 0) : null));
        _node.Emit(new HighWatermarkMoved(Data, Epoch, IsLeader: true, _dataEnd));
    }
}
