using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>
/// Transactions of our client library against Apache Kafka and against our own brokers. Each test runs with
/// transaction version 2 and with the old protocol.
/// </summary>
public sealed class LibraryTransactionTests(BrokerClusters clusters) : IClassFixture<BrokerClusters>
{
    private const long TimeoutMs = 60_000;

    private static readonly ConsumerOptions Committed = new() { Isolation = IsolationLevel.ReadCommitted };

    [Theory]
    [BrokerKindData(BrokerKind.Testbed)]
    [BrokerKindData(BrokerKind.Kafka)]
    public Task A_consumer_reads_only_committed_records_and_passes_the_markers(BrokerKind kind) =>
        WithBothProtocols(kind, "visible", async (cluster, options) =>
        {
            var topic = options.TransactionalId;
            var partition = new TopicPartition(topic, 0);
            var producer = await Start(cluster, options);
            for (var number = 0; number < 4; number++)
            {
                await Write(producer, topic, number);
                Assert.Equal(!options.ForcesOldProtocol, producer.UsesVersion2);
                Ok(number % 2 == 0 ? await producer.Commit(TimeoutMs) : await producer.Abort(TimeoutMs));
            }
            await Write(producer, topic, 4);    // stays open at offset 8

            var consumer = new PartitionConsumer(cluster, Committed);
            consumer.Assign(partition, Offset.Zero);
            var numbers = new List<int>();
            while (consumer.Position(partition).Value < 8)
            {
                var poll = await consumer.Poll(TimeoutMs);
                Assert.False(poll.IsNothing);
                numbers.AddRange(poll.Records.Select(LibraryClient.Number));
            }
            consumer.Close();
            Assert.Equal([0, 2], numbers);
            Assert.Equal(8, await EndOf(cluster, partition, IsolationLevel.ReadCommitted));
            Assert.Equal(9, await EndOf(cluster, partition, IsolationLevel.ReadUncommitted));
            Ok(await producer.Commit(TimeoutMs));
        });

    [Theory]
    [BrokerKindData(BrokerKind.Testbed)]
    [BrokerKindData(BrokerKind.Kafka)]
    public Task A_new_producer_fences_the_old_one_and_aborts_its_transaction(BrokerKind kind) =>
        WithBothProtocols(kind, "fenced", async (cluster, options) =>
        {
            var old = await Start(cluster, options);
            await Write(old, options.TransactionalId, 1);
            var successor = await Start(cluster, options);
            await Write(successor, options.TransactionalId, 2);

            var refused = await old.Commit(TimeoutMs);
            Assert.Equal((TransactionalStatus.Fenced, false), (refused.Status, refused.MayBeCommitted));
            Ok(await successor.Commit(TimeoutMs));
            Assert.Equal([2], await Read(cluster, options.TransactionalId, 1));
        });

    [Theory]
    [BrokerKindData(BrokerKind.Testbed)]
    [BrokerKindData(BrokerKind.Kafka)]
    public Task After_a_rejected_record_the_producer_aborts_and_continues(BrokerKind kind) =>
        WithBothProtocols(kind, "rejected", async (cluster, options) =>
        {
            var topic = options.TransactionalId;
            var producer = await Start(cluster, options);
            await Write(producer, topic, 1);
            var first = producer.Identity;
            _ = producer.Send(Record(topic, 2) with { TimestampMs = long.MaxValue });

            Assert.Equal(
                new TransactionalResult(TransactionalStatus.Abortable, ErrorCode.InvalidTimestamp),
                await producer.Commit(TimeoutMs));
            Ok(await producer.Abort(TimeoutMs));
            await Write(producer, topic, 3);
            Assert.Equal(first.NextEpoch(), producer.Identity);
            Ok(await producer.Commit(TimeoutMs));
            Assert.Equal([3], await Read(cluster, topic, 1));
        });

    /// <summary>Every third transaction aborts, and the consumer then reads its input again.</summary>
    [Theory]
    [BrokerKindData(BrokerKind.Testbed)]
    [BrokerKindData(BrokerKind.Kafka)]
    public async Task Records_are_copied_exactly_once_while_a_broker_is_killed(BrokerKind kind)
    {
        const int Count = 300;
        var brokers = await clusters.Of(kind);
        await using var client = new LibraryClient(brokers);
        await client.Create("input", 1);
        await client.Send("input", 0, Count, new ProducerOptions());
        var leader = await client.LeaderOf("input");
        await WithBothProtocols(kind, "copied", async (cluster, options) =>
        {
            await Copy(cluster, options, Count);
            Assert.Equal(Enumerable.Range(0, Count), await Read(cluster, options.TransactionalId, Count));
        }, onStarted: async () =>
        {
            await Task.Delay(2_000);
            await brokers.Kill(leader);
            await brokers.Restart(leader);
        });
    }

    private static async EngineTask Copy(ClusterClient cluster, TransactionalOptions options, int count)
    {
        var output = options.TransactionalId;
        var input = new TopicPartition("input", 0);
        var group = new GroupOptions
        {
            GroupId = output,
            AutoCommit = false,
            OffsetReset = OffsetReset.Earliest,
            Protocol = options.ForcesOldProtocol ? GroupProtocol.Classic : GroupProtocol.Consumer,
        };
        var consumer = new GroupConsumer(cluster, group, Committed with { PollRecordsMax = 10 });
        consumer.Subscribe([input.Topic]);
        var producer = await Start(cluster, options);
        for (var (round, copied) = (1, 0L); copied < count; round++)
        {
            var poll = await consumer.Poll(TimeoutMs);
            Assert.NotEmpty(poll.Records);
            Ok(await producer.Begin(TimeoutMs));
            foreach (var record in poll.Records)
            {
                _ = producer.Send(Record(output, LibraryClient.Number(record)));
            }
            _ = await producer.SendOffsets(consumer.Positions(), consumer.GroupMetadata, TimeoutMs);
            await cluster.Shard.Delay(100);
            if (round % 3 != 0 && (await producer.Commit(TimeoutMs)).IsOk)
            {
                copied = poll.Next.Value;
                continue;
            }
            Ok(await producer.Abort(TimeoutMs));
            consumer.SeekToCommitted();
        }
        Assert.Equal(count, (await consumer.Committed([input], TimeoutMs)).Offsets[input].Offset.Value);
        await consumer.Close();
    }

    /// <summary>Runs a workflow twice at the same time. The transactional id names a new topic.</summary>
    private async Task WithBothProtocols(
        BrokerKind kind,
        string name,
        Func<ClusterClient, TransactionalOptions, EngineTask> work,
        Func<Task>? onStarted = null)
    {
        await using var client = new LibraryClient(await clusters.Of(kind));
        TransactionalOptions[] both =
        [
            new() { TransactionalId = $"{name}-new" },
            new() { TransactionalId = $"{name}-old", ForcesOldProtocol = true },
        ];
        foreach (var options in both)
        {
            await client.Create(options.TransactionalId, 1);
        }
        var running = both.Select(options => client.Run(async cluster =>
        {
            await work(cluster, options);
            return true;
        }));
        await Task.WhenAll([.. running, onStarted?.Invoke() ?? Task.CompletedTask]);
    }

    private static async EngineTask<TransactionalProducer> Start(
        ClusterClient cluster, TransactionalOptions options)
    {
        var producer =
            new TransactionalProducer(cluster, options, new ProducerOptions { RequestTimeoutMs = 5_000 });
        Ok(await producer.Init(TimeoutMs));
        return producer;
    }

    /// <summary>Begins a transaction and stores one record in it.</summary>
    private static async EngineTask Write(TransactionalProducer producer, string topic, int number)
    {
        Ok(await producer.Begin(TimeoutMs));
        var result = await producer.Send(Record(topic, number));
        Assert.True(result.IsStored, result.ToString());
    }

    private static async EngineTask<List<int>> Read(ClusterClient cluster, string topic, int count)
    {
        var group =
            new GroupOptions { GroupId = "reader", AutoCommit = false, OffsetReset = OffsetReset.Earliest };
        var consumer = new GroupConsumer(cluster, group, Committed);
        consumer.Assign([new TopicPartition(topic, 0)]);
        var numbers = await LibraryClient.ReadNumbers(consumer, count);
        await consumer.Close();
        return numbers;
    }

    private static async EngineTask<long> EndOf(
        ClusterClient cluster, TopicPartition partition, IsolationLevel isolation) =>
        (await new OffsetFinder(cluster).Find(
            partition, OffsetFinder.Latest, isolation, cluster.Shard.Now.PlusMs(TimeoutMs))).Offset.Value;

    private static ProducerRecord Record(string topic, int number) =>
        new(topic, null, Encoding.ASCII.GetBytes(number.ToString("D10", CultureInfo.InvariantCulture)))
        {
            Partition = 0,
        };

    private static void Ok(TransactionalResult result) => Assert.True(result.IsOk, result.ToString());
}
