using System.Linq;
using Testbed.Client;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Client;

/// <summary>The requests, epochs and sequence numbers of a transactional producer.</summary>
public sealed class TransactionalProtocolTests
{
    private const string Old = "AddPartitionsToTxn3 Produce11 AddOffsetsToTxn4 TxnOffsetCommit4 EndTxn4";

    [Theory]
    [InlineData(2, false, "Produce13 TxnOffsetCommit5 EndTxn5", "7/1/0")]
    [InlineData(2, true, Old, "7/0/1")]
    [InlineData(1, false, Old, "7/0/1")]
    public void The_finalized_version_selects_the_protocol(
        short level, bool forcesOld, string requests, string secondBatch)
    {
        var test = new TransactionalWorld(level, forcesOld);
        test.Begin();
        test.Send();
        Assert.True(test.SendOffset(5).IsOk);
        Assert.True(test.Commit().IsOk);
        Assert.Equal($"InitProducerId5 {requests}", test.Requests);

        test.Transact();
        Assert.Equal(["7/0/0", secondBatch], test.Stored);
        test.World.Do(test.Producer.Close);
        test.World.Do(test.Client.Close);
        test.World.AssertNothingLeaks();
    }

    [Fact]
    public void The_producer_follows_version_changes_and_bumps_its_epoch_on_an_upgrade()
    {
        var test = new TransactionalWorld(1);
        test.Transact();
        test.Script.Version = (2, 3);
        test.Transact();
        test.Script.Version = (1, 2);    // from a broker with outdated metadata
        test.Transact();
        test.Script.Version = (1, 4);
        test.Transact();
        test.Transact();

        Assert.Equal(["7/0/0", "7/1/0", "7/2/0", "7/3/0", "7/3/1"], test.Stored);
        var bump = test.World.Cluster.Asked.Select(ask => ask.Request).OfType<InitProducerIdRequest>().Last();
        Assert.Equal((7L, (short)0), (bump.ProducerId, bump.ProducerEpoch));
    }

    [Fact]
    public void The_producer_adopts_a_new_producer_id_from_EndTxn()
    {
        var test = new TransactionalWorld(2);
        test.Script.ProducerId = 8;
        test.Transact();
        test.Transact();
        Assert.Equal(["7/0/0", "8/1/0"], test.Stored);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void An_empty_transaction_sends_nothing(short level)
    {
        var test = new TransactionalWorld(level);
        test.Begin();
        Assert.True(test.Commit().IsOk);
        test.Begin();
        Assert.True(test.Abort().IsOk);
        Assert.Equal("InitProducerId5", test.Requests);
    }

    [Fact]
    public void Every_request_is_retried_while_the_coordinator_is_busy_loading_or_moving()
    {
        var test = new TransactionalWorld(1);
        ApiKey[] keys =
            [ApiKey.AddPartitionsToTxn, ApiKey.AddOffsetsToTxn, ApiKey.TxnOffsetCommit, ApiKey.EndTxn];
        foreach (var key in keys)
        {
            test.Script.Refuse(
                key,
                ErrorCode.ConcurrentTransactions,
                ErrorCode.CoordinatorLoadInProgress,
                ErrorCode.NotCoordinator);
        }
        test.Script.Refuse(ApiKey.Produce, ErrorCode.ConcurrentTransactions);
        test.Script.Node = 2;
        test.Begin();
        test.World.Do(() => _ = test.Producer.Send(TransactionalWorld.Record(1)));
        Assert.True(test.Send().IsStored);
        Assert.True(test.SendOffset(1).IsOk);

        Assert.Equal(default, test.Commit());
        Assert.Equal(2, test.World.Cluster.Asked[^1].Broker.Value);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_timed_out_commit_must_be_repeated_and_the_next_transaction_has_a_new_epoch(short level)
    {
        var test = new TransactionalWorld(level);
        test.Begin();
        test.Send();
        test.Script.Next(ApiKey.EndTxn, _ => Reply.Silence);

        var unknown = test.Commit(timeoutMs: 500);
        Assert.Equal((TransactionalStatus.TimedOut, true), (unknown.Status, unknown.MayBeCommitted));
        Assert.Equal(TransactionalStatus.WrongState, test.Abort().Status);
        Assert.Equal(ErrorCode.InvalidTxnState, test.Send().Error);
        Assert.True(test.Commit().IsOk);
        test.Transact();
        Assert.Equal(["7/0/0", "7/1/0"], test.Stored);
    }

    [Fact]
    public void Calls_in_the_wrong_state_change_nothing()
    {
        var test = new TransactionalWorld(2);
        Assert.Equal(TransactionalStatus.WrongState, test.Commit().Status);
        Assert.Equal(TransactionalStatus.WrongState, test.Abort().Status);
        Assert.Equal(TransactionalStatus.WrongState, test.SendOffset(1).Status);
        Assert.Equal(TransactionalStatus.WrongState, test.World.Run(() => test.Producer.Init(1_000)).Status);
        Assert.Equal(ErrorCode.InvalidTxnState, test.Send().Error);
        test.Transact();
    }

    [Fact]
    public void A_consumer_waits_for_stable_offsets_but_the_admin_client_does_not()
    {
        var test = new TransactionalWorld(2);
        test.Transact();
        test.Transact();
        var group = new GroupOptions { GroupId = "g", AutoCommit = false };
        var consumer = new GroupConsumer(test.Client, group, new ConsumerOptions());
        test.World.Do(() => consumer.Assign([new("t", 0)]));
        for (var round = 0; round < 2; round++)
        {
            test.Script.Refuse(ApiKey.OffsetFetch, ErrorCode.UnstableOffsetCommit);
            Assert.Equal(1, Assert.Single(test.World.Run(() => consumer.Poll(5_000)).Records).Offset.Value);
            Assert.Equal(2, Assert.Single(consumer.Positions()).Value.Offset.Value);
            test.World.Do(consumer.SeekToCommitted);
        }
        test.World.Pass(1_000);
        Assert.True(test.World.Run(() => new Admin(test.Client).ListGroupOffsets("g", 5_000)).IsOk);

        var fetches = test.World.Cluster.Asked.Select(ask => ask.Request).OfType<OffsetFetchRequest>();
        Assert.Equal([true, true, true, true, true, false], fetches.Select(one => one.RequireStable));
    }
}
