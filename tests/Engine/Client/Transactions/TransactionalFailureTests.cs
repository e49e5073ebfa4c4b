using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Engine.Client;

/// <summary>A transaction must not commit after a write has failed or has no known outcome.</summary>
public sealed class TransactionalFailureTests
{
    [Theory]
    [InlineData(1, ErrorCode.InvalidRecord)]
    [InlineData(2, ErrorCode.InvalidRecord)]
    [InlineData(1, ErrorCode.OutOfOrderSequenceNumber)]
    [InlineData(2, ErrorCode.OutOfOrderSequenceNumber)]
    [InlineData(1, ErrorCode.UnknownProducerId)]
    [InlineData(1, ErrorCode.InvalidTxnState)]
    [InlineData(2, ErrorCode.InvalidProducerEpoch)]
    [InlineData(2, ErrorCode.TransactionAbortable)]
    public void After_a_rejected_batch_nothing_is_sent_until_the_coordinator_gives_a_new_epoch(
        short level, ErrorCode error)
    {
        var test = new TransactionalWorld(level);
        test.Begin();
        test.Send();
        test.Script.Refuse(ApiKey.Produce, error);
        Assert.Equal(error, test.Send().Error);
        Assert.Equal(ProduceStatus.Closed, test.Send().Status);

        Assert.Equal(new TransactionalResult(TransactionalStatus.Abortable, error), test.Commit());
        Assert.Equal(0, test.World.Cluster.AskedCount(ApiKey.EndTxn));
        Assert.Equal(2, test.World.Cluster.AskedCount(ApiKey.Produce));
        Assert.True(test.Abort().IsOk);
        test.Transact();
        Assert.Equal(["7/0/0", "7/1/0"], test.Stored);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_record_that_times_out_during_the_commit_prevents_it(short level)
    {
        var test = new TransactionalWorld(level);
        for (var attempt = 0; attempt < 3; attempt++)
        {
            test.Script.Next(ApiKey.Produce, _ => Reply.Silence);
        }
        test.Begin();
        test.World.Do(() => _ = test.Producer.Send(TransactionalWorld.Record()));

        Assert.Equal(TransactionalStatus.Abortable, test.Commit().Status);
        Assert.True(test.Abort().IsOk);
        test.Transact();
        Assert.Equal(["7/1/0"], test.Stored);
    }

    [Fact]
    public void A_record_that_the_producer_itself_rejects_prevents_the_commit()
    {
        var test = new TransactionalWorld(1);
        test.Begin();
        test.World.Do(() => _ = test.Producer.Send(new ProducerRecord("unknown", null, null)));
        Assert.Equal(TransactionalStatus.Abortable, test.Commit().Status);
        Assert.True(test.Abort().IsOk);
        test.Transact();
    }

    [Fact]
    public void An_abort_fails_the_records_that_wait_for_their_partition_to_be_added()
    {
        var test = new TransactionalWorld(1);
        test.Script.Next(ApiKey.AddPartitionsToTxn, _ => Reply.Silence);
        test.Script.Refuse(ApiKey.EndTxn, ErrorCode.InvalidTxnState);
        test.Begin();
        var result = test.World.Run(async () =>
        {
            var sent = test.Producer.Send(TransactionalWorld.Record());
            await test.World.Shard.Delay(500);
            Assert.True((await test.Producer.Abort(TransactionalWorld.TimeoutMs)).IsOk);
            return await sent;
        });

        Assert.Equal((ProduceStatus.Closed, false), (result.Status, result.MayBeStored));
        test.Transact();
        Assert.Equal(["7/1/0"], test.Stored);
    }

    [Theory]
    [InlineData(null, TransactionalStatus.Abortable)]
    [InlineData(4L, TransactionalStatus.Abortable)]
    [InlineData(5L, TransactionalStatus.Ok)]
    public void Offsets_with_an_unknown_outcome_must_be_sent_again(long? again, TransactionalStatus expected)
    {
        var test = new TransactionalWorld(2);
        test.Script.Next(ApiKey.TxnOffsetCommit, _ => Reply.Silence);
        test.Begin();
        Assert.Equal(TransactionalStatus.TimedOut, test.SendOffset(5, timeoutMs: 500).Status);
        Assert.True(again is not { } offset || test.SendOffset(offset).IsOk);
        Assert.Equal(expected, test.Commit().Status);
    }

    [Fact]
    public void The_offsets_of_a_subscribed_consumer_outside_its_group_are_not_sent()
    {
        var test = new TransactionalWorld(2);
        var consumer = new GroupConsumer(test.Client, new GroupOptions { GroupId = "g" }, new());
        test.World.Do(() => consumer.Subscribe(["t"]));
        test.Begin();

        Assert.Equal(ErrorCode.UnknownMemberId, test.SendOffset(5, consumer.GroupMetadata).Error);
        Assert.Equal(TransactionalStatus.Abortable, test.Commit().Status);
        Assert.Equal("InitProducerId5", test.Requests);
    }

    [Theory]
    [InlineData(ApiKey.Produce, ErrorCode.ProducerFenced, TransactionalStatus.Fenced)]
    [InlineData(ApiKey.Produce, ErrorCode.InvalidProducerIdMapping, TransactionalStatus.Fatal)]
    [InlineData(ApiKey.AddPartitionsToTxn, ErrorCode.InvalidProducerEpoch, TransactionalStatus.Fenced)]
    [InlineData(ApiKey.AddPartitionsToTxn, ErrorCode.TopicAuthorizationFailed, TransactionalStatus.Abortable)]
    [InlineData(ApiKey.AddOffsetsToTxn, ErrorCode.ProducerFenced, TransactionalStatus.Fenced)]
    [InlineData(ApiKey.TxnOffsetCommit, ErrorCode.IllegalGeneration, TransactionalStatus.Abortable)]
    [InlineData(ApiKey.TxnOffsetCommit, ErrorCode.FencedInstanceId, TransactionalStatus.Abortable)]
    [InlineData(ApiKey.EndTxn, ErrorCode.ProducerFenced, TransactionalStatus.Fenced)]
    [InlineData(ApiKey.EndTxn, ErrorCode.TransactionAbortable, TransactionalStatus.Abortable)]
    [InlineData(ApiKey.EndTxn, ErrorCode.TransactionalIdAuthorizationFailed, TransactionalStatus.Fatal)]
    public void Only_an_abortable_error_lets_the_producer_continue(
        ApiKey key, ErrorCode error, TransactionalStatus expected)
    {
        var test = new TransactionalWorld(1);
        test.Script.Refuse(key, error);
        test.Begin();
        test.Send();
        test.SendOffset(1);

        Assert.Equal(new TransactionalResult(expected, error), test.Commit());
        var isAbortable = expected == TransactionalStatus.Abortable;
        Assert.Equal(isAbortable ? TransactionalStatus.Ok : expected, test.Abort().Status);
        Assert.Equal(isAbortable, test.Producer.State == TransactionalState.Ready);
    }

    [Fact]
    public void A_producer_that_is_fenced_after_a_lost_commit_response_reports_an_unknown_outcome()
    {
        var test = new TransactionalWorld(2);
        test.Script.Next(ApiKey.EndTxn, _ => Reply.Close);
        test.Script.Refuse(ApiKey.EndTxn, ErrorCode.ProducerFenced);
        test.Begin();
        test.Send();

        var result = test.Commit();
        Assert.Equal((TransactionalStatus.Fenced, true), (result.Status, result.MayBeCommitted));
    }

    [Fact]
    public void A_closed_cluster_client_is_fatal()
    {
        var test = new TransactionalWorld(2);
        test.Begin();
        test.Send();
        test.World.Do(test.Client.Close);
        Assert.Equal(TransactionalStatus.Fatal, test.Commit().Status);
    }
}
