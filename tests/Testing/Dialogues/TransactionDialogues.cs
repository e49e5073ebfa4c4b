using System;
using System.Collections.Generic;
using static Testbed.Tests.Testing.Dialogues.Talk;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>Dialogues about transactions.</summary>
internal static class TransactionDialogues
{
    public static Dictionary<string, Action<Talk>> All { get; } = new()
    {
        ["a committed transaction"] = t =>
        {
            var p = t.Begun();
            p.Produce("t", Of("a"));
            p.Produce("t", Of("b"));
            p.CommitTransaction();
            t.ReadAll(Uncommitted);
        },
        ["an aborted transaction"] = t =>
        {
            var p = t.Begun();
            p.Produce("t", Of("a"));
            p.Flush(Long);
            p.AbortTransaction();
            t.Fill(1);
            var c = t.Consumer();
            c.Assign(T0);
            t.Say(c.Consume(Long).Message.Value);
        },
        ["aborted records without isolation"] = t =>
        {
            var p = t.Begun();
            p.Produce("t", Of("a"));
            p.Flush(Long);
            p.AbortTransaction();
            t.ReadAll(Uncommitted);
        },
        ["an open transaction hides later records"] = t =>
        {
            var p = t.Begun();
            p.Produce("t", Of("a"));
            p.Flush(Long);
            var c = t.Assigned(1);
            t.ReadNothing(c);
            p.CommitTransaction();
            t.Read(c, 2);
        },
        ["markers take offsets"] = t =>
        {
            var p = t.Begun();
            t.Try(() => p.ProduceAsync("t", Of("a")));
            p.CommitTransaction();
            p.BeginTransaction();
            t.Try(() => p.ProduceAsync("t", Of("b")));
        },
        ["the end comes after a marker"] = t =>
        {
            var p = t.Begun();
            p.Produce("t", Of("a"));
            p.CommitTransaction();
            var c = t.Assigned(0, "enable.partition.eof=true");
            t.PollUntil(() => c.Position(T0) == 2, c);
            t.Say(c.Position(T0));
        },
        ["an empty transaction"] = t =>
        {
            var p = t.Begun();
            t.Try(p.CommitTransaction);
            p.BeginTransaction();
            t.Try(p.AbortTransaction);
        },
        ["an abort purges queued records"] = t =>
        {
            var p = t.Begun("linger.ms=10000");
            p.Produce("t", Of("a"), report => t.Say(report.Error, report.Status));
            p.AbortTransaction();
            p.Flush(Long);
        },
        ["offsets in a transaction"] = t =>
        {
            var p = t.Begun();
            p.SendOffsetsToTransaction([At(5)], t.Consumer().ConsumerGroupMetadata, Long);
            p.CommitTransaction();
            t.SayCommitted();
        },
        ["offsets in an aborted transaction"] = t =>
        {
            var p = t.Begun();
            p.SendOffsetsToTransaction([At(5)], t.Consumer().ConsumerGroupMetadata, Long);
            p.AbortTransaction();
            t.SayCommitted();
        },
        ["offsets of a member"] = t =>
        {
            t.Fill(1);
            var c = t.Member("a", "t", Manual);
            t.Read(c);
            var p = t.Begun();
            p.SendOffsetsToTransaction([At(1)], c.ConsumerGroupMetadata, Long);
            p.CommitTransaction();
            t.SayCommitted();
        },
        ["offsets of a member that has left"] = t =>
        {
            t.Fill(1);
            var c = t.Member("a", "t", Manual);
            t.Read(c);
            var old = c.ConsumerGroupMetadata;
            c.Close();
            var p = t.Begun();
            t.Try(() => p.SendOffsetsToTransaction([At(1)], old, Long));
            t.Try(p.CommitTransaction);
            t.Try(p.AbortTransaction);
        },
        ["offsets outside a transaction"] = t =>
        {
            var p = t.Begun();
            p.CommitTransaction();
            t.Try(() => p.SendOffsetsToTransaction([At(5)], t.Consumer().ConsumerGroupMetadata, Long));
        },
        ["a fenced commit"] = t =>
        {
            var old = t.Begun();
            old.Produce("t", Of("a"));
            old.Flush(Long);
            t.Begun();
            t.Try(old.CommitTransaction);
            t.Try(() => old.Produce("t", Of("b")));
        },
        ["a new producer aborts the open transaction"] = t =>
        {
            var old = t.Begun();
            old.Produce("t", Of("a"));
            old.Flush(Long);
            var p = t.Begun();
            p.Produce("t", Of("b"));
            p.CommitTransaction();
            t.Read(t.Assigned(0));
        },
        ["a failed record prevents the commit"] = t =>
        {
            var p = t.Begun("message.max.bytes=3000000");
            p.Produce("t", Of(new string('x', 2_000_000)));
            t.Try(p.CommitTransaction);
            t.Try(p.AbortTransaction);
            t.Try(p.BeginTransaction);
        },
        ["produce before a transaction"] = t =>
        {
            var p = t.Producer("transactional.id=x");
            p.InitTransactions(Long);
            t.Try(() => p.Produce("t", Of("a")));
        },
        ["begin before init"] = t => t.Try(t.Producer("transactional.id=x").BeginTransaction),
        ["begin twice"] = t => t.Try(t.Begun().BeginTransaction),
        ["commit without a transaction"] = t =>
        {
            var p = t.Begun();
            p.CommitTransaction();
            t.Try(p.CommitTransaction);
        },
        ["abort without a transaction"] = t =>
        {
            var p = t.Begun();
            p.CommitTransaction();
            t.Try(p.AbortTransaction);
        },
        ["init without an id"] = t => t.Try(() => t.Producer().InitTransactions(Long)),
        ["init with too long a timeout"] = t => t.Try(
            () => t.Producer("transactional.id=x", "transaction.timeout.ms=2000000").InitTransactions(Long)),
        ["a record after a failed one"] = t =>
        {
            var p = t.Begun("message.max.bytes=5000000");
            t.Try(() => p.ProduceAsync("t", Of(new string('x', 2_100_000))));
            t.Try(() => p.Produce("t", Of("a")));
            t.Try(p.AbortTransaction);
            p.BeginTransaction();
            t.Try(() => p.Produce("t", Of("b")));
        },
        ["commit after a record without a partition"] = t =>
        {
            var p = t.Begun();
            t.Try(() => p.ProduceAsync(new Confluent.Kafka.TopicPartition("m", 7), Of("a")));
            t.Try(p.CommitTransaction);
            t.Try(p.AbortTransaction);
            p.BeginTransaction();
            p.Produce("t", Of("b"));
            t.Try(p.CommitTransaction);
        },
    };
}
