using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.Json.Nodes;
using System.Threading;
using System.Threading.Tasks;
using Confluent.Kafka;
using static Testbed.Tests.Testing.Dialogues.Talk;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>
/// Dialogues that generated scripts cannot express: timers, threads, and calls without a pause.
/// </summary>
internal static class TimingDialogues
{
    public static Dictionary<string, Action<Talk>> All { get; } = new()
    {
        ["seek at once after Assign"] = t =>
        {
            var consumer = t.Assigned(2);
            t.Try(() => consumer.Seek(At(1)));
        },
        ["store and seek after a rebalance took the partition"] = t =>
        {
            var first = t.Member("b", "t", NoStore, "client.id=b");
            t.PollUntil(() => first.Assignment.Count == 1, first);
            var second = t.Member("a", "t", "client.id=a");
            t.PollUntil(() => second.Assignment.Count == 1, first, second);
            t.Lines.Clear();
            t.Try(() => first.StoreOffset(At(1)));
            t.Try(() => first.Seek(At(1)));
        },
        ["read_uncommitted does not wait for a pending offset"] = t =>
        {
            t.Begun().SendOffsetsToTransaction([At(2)], t.Consumer().ConsumerGroupMetadata, Long);
            t.Read(t.Assigned(3, Uncommitted));
            t.Try(() => t.Consumer().Committed([T0], Short));
        },
        ["a cooperative handler returns a subset"] = t =>
        {
            var consumer = t.Consumer<string, string>(
                static builder => builder.SetPartitionsAssignedHandler(static (_, _) => [new(M[0], 0)]),
                "partition.assignment.strategy=cooperative-sticky");
            consumer.Subscribe("m");
            t.Try(() => consumer.Consume(CancellationToken.None));
        },
        ["delete the offsets of a subscribed topic"] = t =>
        {
            t.Fill(1);
            t.Read(t.Member("a", "t"));
            t.Say(Dump.Of(Xunit.Record.Exception(
                () => t.Admin.DeleteConsumerGroupOffsetsAsync("g", [T0]).GetAwaiter().GetResult())));
        },
        ["produce and commit after the transaction has timed out"] = t =>
        {
            var producer = t.Begun("transaction.timeout.ms=3000");
            producer.ProduceAsync(T0, Of("aborted")).Wait();
            t.Read(t.Assigned(1));
            t.Try(() => producer.ProduceAsync(T0, Of("late")));
            t.Try(() => producer.CommitTransaction());
            t.Try(() => producer.AbortTransaction());
        },
        ["the error handler learns of a missing partition"] = t =>
        {
            var consumer = t.Consumer<string, string>(b => b.SetErrorHandler((_, error) => t.Say(error)));
            consumer.Assign(new TopicPartitionOffset("t", 7, 0));
            t.PollUntil(() => t.Lines.Count > 0, consumer);
        },
        ["an invalid pattern"] = t => t.Try(() => t.Consumer().Subscribe("^orders[")),
        ["another thread seeks and commits during Consume"] = t =>
        {
            var consumer = t.Assigned(1, Manual);
            t.Read(consumer);
            var waiting = Task.Run(() => consumer.Consume(Long));
            t.Sleep(100);
            t.Say(consumer.Commit());
            consumer.Seek(At(0));
            t.Say(waiting.Result);
        },
        ["two threads share the records of a consumer"] = t =>
        {
            var consumer = t.Assigned(0);
            var both =
                Task.WhenAll(Task.Run(() => consumer.Consume()), Task.Run(() => consumer.Consume()));
            t.Fill(2);
            t.Say(both.Result.Select(static one => one.Message.Value).Order());
        },
        ["a slow delivery handler holds up the next one and Flush"] = t =>
        {
            var producer = t.Producer();
            producer.Produce(T0, Of("a"), report =>
            {
                t.Sleep(100);
                t.Say(report);
            });
            producer.Produce(T0, Of("b"), report => t.Say(report));
            t.Say(producer.Flush(Long));
        },
        ["statistics tell the lag"] = t =>
        {
            var lag = -1;
            t.Fill(3);
            t.Consumer().Commit([At(1)]);
            var consumer = t.Consumer<string, string>(
                builder => builder.SetStatisticsHandler((_, json) =>
                    lag = (int?)JsonNode.Parse(json)!["topics"]!["t"]?["partitions"]!["0"]?["consumer_lag"]
                        ?? -1),
                Manual,
                "statistics.interval.ms=50");
            consumer.Assign(T0);
            t.PollUntil(() => lag >= 0, consumer);
            t.Say(lag);
        },
        ["admin calls without time"] = t =>
        {
            t.Try(() =>
                t.Admin.CreateTopicsAsync([new() { Name = "n" }], new() { RequestTimeout = TimeSpan.Zero }));
            t.Try(() => t.Admin.DescribeConfigsAsync(
                [new() { Type = Confluent.Kafka.Admin.ResourceType.Broker, Name = "9" }],
                new() { RequestTimeout = Short }));
        },
    };
}
