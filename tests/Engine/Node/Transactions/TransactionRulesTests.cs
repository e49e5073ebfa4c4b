using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Node.Transactions;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Engine.Node.Transactions;

public sealed class TransactionRulesTests
{
    private const short LastEpoch = short.MaxValue - 1;

    private static readonly TopicPartition[] Orders = [new("orders", 0)];
    private static readonly TransactionInputs Plain = new(WallMs: 1_000, ProducerId.None);
    private static readonly TransactionInputs WithSpare = Plain with { SpareId = new ProducerId(9) };

    [Fact]
    public void A_commit_at_the_last_epoch_continues_with_a_new_producer_id()
    {
        var ongoing = Ongoing(LastEpoch);
        var old = ongoing.Producer;
        Assert.True(TransactionRules.EndAndBump(ongoing, old, isCommit: true, Plain).NeedsProducerId);

        var ended = TransactionRules.EndAndBump(ongoing, old, isCommit: true, WithSpare);
        var next = new ProducerStamp(9, 0);
        Assert.Equal(next, ended.Issued);
        var prepared = Reloaded(ended.Change!);
        Assert.Equal(new ProducerStamp(7, short.MaxValue), prepared.Producer);
        Assert.Equal(ErrorCode.ConcurrentTransactions, Add(prepared, next).Error);

        var complete = Reloaded(TransactionRules.Complete(prepared, 0));
        Assert.Equal(next, TransactionRules.EndAndBump(prepared, old, isCommit: true, Plain).Issued);
        Assert.Equal(next, TransactionRules.EndAndBump(complete, old, isCommit: true, Plain).Issued);
        Assert.Equal(ErrorCode.ProducerFenced, Add(complete, old).Error);
        Assert.Equal(TransactionStatus.Ongoing, Add(complete, next).Change!.Status);
    }

    [Fact]
    public void A_timeout_at_the_last_epoch_never_issues_the_epoch_of_the_markers()
    {
        var ongoing = Ongoing(LastEpoch);
        var complete = TransactionRules.Complete(TransactionRules.TimeOut(ongoing, WithSpare).Change!, 0);

        var aborted = TransactionRules.EndAndBump(complete, ongoing.Producer, isCommit: false, Plain);
        Assert.Equal(new ProducerStamp(9, 0), aborted.Issued);
    }

    [Fact]
    public void A_takeover_at_the_last_epoch_gets_a_new_producer_id()
    {
        var ongoing = Ongoing(LastEpoch);
        Assert.True(TransactionRules.Init(ongoing, ProducerStamp.None, 500, Plain).NeedsProducerId);
        var fencing = TransactionRules.Init(ongoing, ProducerStamp.None, 500, WithSpare);
        var complete = TransactionRules.Complete(fencing.Change!, 0);

        var taken = TransactionRules.Init(complete, ProducerStamp.None, 500, Plain);
        Assert.Equal(new ProducerStamp(9, 1), taken.Issued);
    }

    [Fact]
    public void A_replaced_producer_can_neither_abort_nor_bump_its_way_back()
    {
        var old = Ongoing(3).Producer;
        var prepared = TransactionRules.Init(Ongoing(3), ProducerStamp.None, 500, Plain).Change!;
        foreach (var entry in new[] { prepared, TransactionRules.Complete(prepared, 0) })
        {
            var aborted = TransactionRules.EndAndBump(Reloaded(entry), old, isCommit: false, Plain);
            Assert.Equal(ErrorCode.ProducerFenced, aborted.Error);
            Assert.Equal(ErrorCode.ProducerFenced, TransactionRules.Init(entry, old, 500, Plain).Error);
        }
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(3, false)]
    [InlineData(LastEpoch, true)]
    [InlineData(LastEpoch, false)]
    public void An_end_that_Kafka_has_stored_can_be_retried(short epoch, bool isCommit)
    {
        var old = Ongoing(epoch).Producer;
        var ended = TransactionRules.EndAndBump(Ongoing(epoch), old, isCommit, WithSpare);
        foreach (var entry in new[] { ended.Change!, TransactionRules.Complete(ended.Change!, 0) })
        {
            var ofKafka = TransactionRecords.Write(entry);
            (ofKafka.PreviousProducerId, ofKafka.PreviousProducerEpoch) = (old.Id.Value, -1);

            var retried = TransactionRules.EndAndBump(TransactionRecords.Read(ofKafka), old, isCommit, Plain);

            Assert.Equal((ErrorCode.None, ended.Issued), (retried.Error, retried.Issued));
        }
    }

    [Fact]
    public void A_delayed_commit_of_version_2_does_not_end_the_next_transaction()
    {
        var first = Ongoing(3);
        var ended = TransactionRules.EndAndBump(first, first.Producer, isCommit: true, Plain);
        var second = Add(TransactionRules.Complete(ended.Change!, 0), ended.Issued).Change!;

        var delayed = TransactionRules.EndAndBump(second, first.Producer, isCommit: true, Plain);
        Assert.Equal(new TransactionDecision(ErrorCode.ProducerFenced), delayed);
    }

    /// <summary>Walks through all short request sequences of producers with any recent epoch.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(LastEpoch - 1)]
    public void No_sequence_of_requests_revises_a_decision_or_lowers_the_epoch(short firstEpoch)
    {
        var seen = new HashSet<TransactionStatus>();
        Walk(Ongoing(firstEpoch), depth: 5);
        Assert.Equal(6, seen.Count);

        void Walk(TransactionEntry entry, int depth)
        {
            seen.Add(entry.Status);
            foreach (var next in depth > 0 ? Successors(entry) : [])
            {
                Assert.Equal(entry.IsPrepared, next.IsIdle && next.Status != TransactionStatus.Empty);
                Assert.True(!entry.IsPrepared || next.IsCommit == entry.IsCommit);
                Assert.True(next.Producer.Id != entry.Producer.Id
                    ? entry.Producer.IsExhausted && next.Producer.Epoch == 0
                    : next.Producer.Epoch >= entry.Producer.Epoch);
                Assert.True(next.IsIdle || next.Partitions.IsSupersetOf(entry.Partitions));
                Walk(Reloaded(next), depth - 1);
            }
        }
    }

    private static IEnumerable<TransactionEntry> Successors(TransactionEntry entry)
    {
        var inputs = Plain with { SpareId = new ProducerId(entry.Issued.Id.Value + 1) };
        var decisions = new List<TransactionDecision>();
        HashSet<ProducerStamp> senders = [entry.Producer, entry.Previous, entry.Issued, ProducerStamp.None];
        foreach (var sender in senders)
        {
            decisions.Add(TransactionRules.Init(entry, sender, 500, inputs));
            decisions.Add(Add(entry, sender));
            foreach (var isCommit in new[] { true, false })
            {
                decisions.Add(TransactionRules.End(entry, sender, isCommit, inputs));
                decisions.Add(TransactionRules.EndAndBump(entry, sender, isCommit, inputs));
            }
        }
        if (entry.IsPrepared)
        {
            decisions.Add(TransactionDecision.To(TransactionRules.Complete(entry, 0)));
        }
        else if (!entry.IsIdle)
        {
            decisions.Add(TransactionRules.TimeOut(entry, inputs));
        }
        Assert.DoesNotContain(decisions, static one => one.Issued.Epoch == short.MaxValue);
        return decisions.FindAll(static one => one.Change is not null).ConvertAll(static one => one.Change!);
    }

    private static TransactionEntry Ongoing(short epoch)
    {
        var producer = new ProducerStamp(7, epoch);
        return Add(
            new TransactionEntry { Producer = producer, TimeoutMs = 500, UpdatedMs = 0 }, producer).Change!;
    }

    private static TransactionDecision Add(TransactionEntry entry, ProducerStamp sender) =>
        TransactionRules.Add(entry, sender, Orders, isVersion2: true, Plain);

    /// <summary>Returns the entry as a new coordinator loads it, and checks that nothing is lost.</summary>
    private static TransactionEntry Reloaded(TransactionEntry entry)
    {
        var loaded = TransactionRecords.Read(TransactionRecords.Write(entry))!;
        Assert.Equal(entry.Partitions, loaded.Partitions);
        Assert.Equal(entry, loaded with { Partitions = entry.Partitions });
        return loaded;
    }
}
