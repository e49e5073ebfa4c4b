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
/// A program that uses our client library on a real shard: numbered records go out, and a consumer says which
/// came back.
/// </summary>
internal sealed class LibraryClient(IBrokerCluster brokers, string clientId = "library") : IAsyncDisposable
{
    private const long TimeoutMs = 60_000;

    private readonly EngineShard _shard = new();

    /// <summary>Runs a workflow with a new connection to the cluster.</summary>
    public Task<T> Run<T>(Func<ClusterClient, EngineTask<T>> work, long requestTimeoutMs = 5_000) =>
        _shard.Run(async shard =>
        {
            var cluster = new ClusterClient(shard, new ClusterOptions
            {
                Bootstrap = brokers.Bootstrap,
                Connections = new ConnectionOptions { ClientId = clientId },
                RequestTimeoutMs = requestTimeoutMs,
                MetadataTimeoutMs = requestTimeoutMs,
            });
            var result = await work(cluster);
            cluster.Close();
            return result;
        });

    public async Task Create(string topic, int partitions, params KeyValuePair<string, string>[] configs)
    {
        var wanted = new NewTopic(topic, partitions, 3) { Configs = configs };
        var created = await Run(cluster => new Admin(cluster).CreateTopics([wanted], TimeoutMs));
        Assert.Equal((ErrorCode.None, topic), (created.Value![0].Error, created.Value[0].Name));
    }

    /// <summary>The node that leads the first partition.</summary>
    public async Task<int> LeaderOf(string topic)
    {
        var found = await Run(cluster => cluster.FindLeader(
            new TopicPartition(topic, 0), cluster.Shard.Now.PlusMs(TimeoutMs)));
        return found.Leader.Node.Value;
    }

    /// <summary>
    /// Sends records with the numbers from <paramref name="from"/> on, and fails if one is not stored.
    /// </summary>
    public Task<int> Send(
        string topic, int from, int count, ProducerOptions options, int valueBytes = 0, long pauseMs = 0) =>
        Run(async cluster =>
        {
            var producer = new Producer(cluster, options);
            Assert.Equal(ErrorCode.None, await producer.Prepare(topic, cluster.Shard.Now.PlusMs(TimeoutMs)));
            var sent = new List<EngineOp<ProduceResult>>();
            for (var number = from; number < from + count; number++)
            {
                var value = new byte[Math.Max(valueBytes, 10)];
                Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture), value);
                sent.Add(producer.Send(new ProducerRecord(topic, null, value)));
                if (pauseMs > 0)
                {
                    await cluster.Shard.Delay(pauseMs);
                }
            }
            foreach (var one in sent)
            {
                var result = await one;
                Assert.True(result.IsStored, result.ToString());
            }
            producer.Close();
            return count;
        }, options.RequestTimeoutMs);

    /// <summary>
    /// Reads as the only member of a new group until it has so many records, and returns their numbers.
    /// </summary>
    public Task<List<int>> Read(
        string topic, int count, GroupProtocol protocol, ConsumerOptions? options = null)
    {
        var group = new GroupOptions
        {
            GroupId = $"{topic}-{protocol}-{Guid.NewGuid()}",
            Protocol = protocol,
            OffsetReset = OffsetReset.Earliest,
        };
        return Run(async cluster =>
        {
            var consumer = new GroupConsumer(cluster, group, options ?? new ConsumerOptions());
            consumer.Subscribe([topic]);
            var numbers = await ReadNumbers(consumer, count);
            await consumer.Close();
            return numbers;
        });
    }

    public static async EngineTask<List<int>> ReadNumbers(GroupConsumer consumer, int count)
    {
        var numbers = new List<int>();
        while (numbers.Count < count)
        {
            var poll = await consumer.Poll(TimeoutMs);
            Assert.False(poll.IsNothing, $"{numbers.Count} of {count} records came");
            Assert.Equal(ErrorCode.None, poll.Error);
            numbers.AddRange(poll.Records.Select(Number));
        }
        return numbers;
    }

    public ValueTask DisposeAsync() => _shard.DisposeAsync();

    public static int Number(ConsumedRecord record)
    {
        var text = Encoding.ASCII.GetString(record.Value!.Value.Span[..10]).TrimEnd('\0');
        return int.Parse(text, CultureInfo.InvariantCulture);
    }
}
