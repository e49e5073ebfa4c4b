using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Compression;
using Testbed.Tests.Shared;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>
/// Our client library against Apache Kafka and against our own brokers: the same workloads must pass with
/// both.
/// </summary>
public sealed class LibraryWorkloadTests(BrokerClusters clusters) : IClassFixture<BrokerClusters>
{
    private const long TimeoutMs = 60_000;

    /// <summary>
    /// One topic goes on with two replicas. The other wants all three, and refuses records with
    /// NOT_ENOUGH_REPLICAS until the killed node is back.
    /// </summary>
    [Theory]
    [BrokerKindData(BrokerKind.Testbed)]
    [BrokerKindData(BrokerKind.Kafka)]
    public async Task Records_are_stored_once_and_in_order_while_brokers_are_killed(BrokerKind kind)
    {
        const int Count = 1_000;
        var brokers = await clusters.Of(kind);
        await using var client = new LibraryClient(brokers);
        await client.Create("two", 1, new KeyValuePair<string, string>("min.insync.replicas", "2"));
        await client.Create("three", 1, new KeyValuePair<string, string>("min.insync.replicas", "3"));

        var options = new ProducerOptions { RequestTimeoutMs = 5_000 };
        var sending = new[] { "two", "three" }
            .Select(topic => client.Send(topic, 0, Count, options, pauseMs: 3))
            .ToList();
        var leader = await client.LeaderOf("two");
        await brokers.Kill(leader);
        await brokers.Restart(leader);
        await Task.WhenAll(sending);

        var expected = Enumerable.Range(0, Count);
        Assert.Equal(expected, await client.Read("two", Count, GroupProtocol.Classic));
        Assert.Equal(expected, await client.Read("three", Count, GroupProtocol.Consumer));
    }

    /// <summary>Requests time out after a second, and the brokers throttle the client for longer.</summary>
    [LongTheory]
    [BrokerKindData(BrokerKind.Testbed)]
    [BrokerKindData(BrokerKind.Kafka)]
    public async Task A_client_beyond_its_quotas_is_slow_and_loses_nothing(BrokerKind kind)
    {
        const int Count = 60;
        const double BytesPerSecond = 100_000;
        await using var client = new LibraryClient(await clusters.Of(kind), clientId: "slow");
        await client.Create("quota", 1);
        var quotas = new QuotaChange[]
        {
            new("producer_byte_rate", BytesPerSecond),
            new("consumer_byte_rate", BytesPerSecond),
            new("controller_mutation_rate", 1),
        };
        var changed = await client.Run(cluster =>
            new Admin(cluster).AlterQuotas([new QuotaPart("client-id", "slow")], quotas, TimeoutMs));
        Assert.Equal(ErrorCode.None, changed.Error);

        var watch = Stopwatch.StartNew();
        await client.Send("quota", 0, Count, new ProducerOptions { RequestTimeoutMs = 1_000 }, 10_000);
        var reading = new ConsumerOptions { PartitionBytesMax = 100_000, RequestTimeoutMs = 1_000 };
        Assert.Equal(
            Enumerable.Range(0, Count), await client.Read("quota", Count, GroupProtocol.Classic, reading));
        if (kind == BrokerKind.Kafka)    // Testbed stores quotas, but does not enforce them
        {
            Assert.InRange(watch.Elapsed.TotalSeconds, 4, double.MaxValue);
        }
        await client.Create("quota-a", 5);    // more partitions than may be created in a row
        await client.Create("quota-b", 1);
    }

    [Theory]
    [BrokerKindData(BrokerKind.Testbed)]
    [BrokerKindData(BrokerKind.Kafka)]
    public async Task A_topic_that_was_deleted_and_created_again_is_written_and_read_on(BrokerKind kind)
    {
        await using var client = new LibraryClient(await clusters.Of(kind));
        await client.Create("again", 1);
        var group = new GroupOptions { GroupId = "again", OffsetReset = OffsetReset.Earliest };
        var topics = await client.Run(async cluster =>
        {
            var admin = new Admin(cluster);
            var producer = new Producer(cluster, new ProducerOptions());
            var consumer = new GroupConsumer(cluster, group, new ConsumerOptions());
            consumer.Subscribe(["again"]);
            for (var round = 0; round < 3; round++)
            {
                var stored = await producer.Send(Numbered("again", round));
                Assert.True(stored.IsStored, stored.ToString());
                Assert.Equal([round], await LibraryClient.ReadNumbers(consumer, count: 1));
                var deleted = await admin.DeleteTopics(["again"], TimeoutMs);
                Assert.Equal(ErrorCode.None, deleted.Value![0].Error);
                if (round == 0)
                {
                    var created = await admin.CreateTopics([new NewTopic("again", 1, 3)], TimeoutMs);
                    Assert.Equal(ErrorCode.None, created.Value![0].Error);
                }
            }
            await consumer.Close();
            producer.Close();
            await cluster.Refresh(cluster.Shard.Now.PlusMs(TimeoutMs));
            return await admin.ListTopics(TimeoutMs);
        });
        Assert.DoesNotContain("again", topics.Value!.Select(static topic => topic.Name));
    }

    /// <summary>max.message.bytes has its default, which is about the packed batch.</summary>
    [LongTheory]
    [BrokerKindData(BrokerKind.Testbed)]
    [BrokerKindData(BrokerKind.Kafka)]
    public async Task A_record_of_70_MiB_that_packs_well_is_stored_and_read(BrokerKind kind)
    {
        const int LargeBytes = 70 * 1024 * 1024;
        await using var client = new LibraryClient(await clusters.Of(kind));
        await client.Create("large", 1);
        var options = new ProducerOptions
        {
            Codec = CompressionCodec.Gzip,
            RequestBytesMax = 2 * LargeBytes,
            BufferBytesMax = 2 * LargeBytes,
        };
        await client.Send("large", 0, 1, options, LargeBytes);
        await client.Send("large", 1, 1, options);
        Assert.Equal([0, 1], await client.Read("large", 2, GroupProtocol.Classic));
    }

    private static ProducerRecord Numbered(string topic, int number)
    {
        var value = new byte[10];
        value[0] = (byte)('0' + number);
        return new ProducerRecord(topic, null, value) { Partition = 0 };
    }
}
