using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>A connection that moves between shards behaves like one that stays on the main shard.</summary>
public sealed class MovingConnectionTests
{
    private const short Version = 9;
    private const short FetchVersion = 12;
    private const ulong Seeds = 12;

    [Fact]
    public void Pipelined_requests_of_any_size_are_stored_and_answered_in_order() => Each((bench, client) =>
    {
        var random = new Prng(bench.World.Seed);
        var values = new List<string>();
        for (var i = 0; i < 300; i++)
        {
            values.Add($"{i}".PadRight(random.Below(random.Chance(1, 60) ? 600_000 : 2_000)));
            client.Send(bench.Produce("t", values[^1]), Version, i);
            bench.RunForMs(random.Below(20));
        }
        bench.Until(() => client.Answers.Count == values.Count);

        var order = Enumerable.Range(0, values.Count);
        Assert.Equal(order, order.Select(client.CorrelationIdOf));
        Assert.Equal(values, bench.Fetched(client, "t"));
        Assert.Contains("connection-returned", bench.World.Trace.Marks.Keys);
    });

    [Fact]
    public void Records_with_acks_zero_are_stored_although_their_producer_closes() => Each((bench, client) =>
    {
        var values = Enumerable.Range(0, 400).Select(static i => $"{i}").ToList();
        foreach (var some in values.Chunk(20))
        {
            var producer = bench.Connect();    // its first request starts a move
            Array.ForEach(some, value => producer.Send(bench.Produce("t", value, acks: 0), Version, 0));
            bench.Until(() => producer.UnsentBytes == 0);
            producer.Close();
            bench.RunForMs(500);
        }
        Assert.Equal(values, bench.Fetched(client, "t"));
    });

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void A_close_keeps_records_with_acks_zero_that_wait_behind_another_request(int shards) => Each(
        static (bench, client) =>
        {
            var producer = bench.Connect();
            ErrorOf(bench, producer, bench.Produce("t", "first"));
            producer.Send(NodeBench.Fetch("t", 1, waitMs: 300), FetchVersion, 0);
            producer.Send(bench.Produce("t", "last", acks: 0), Version, 0);
            bench.RunForMs(50);
            producer.Close();
            bench.RunForMs(1_000);
            Assert.Equal(["first", "last"], bench.Fetched(client, "t"));
        },
        $"num.network.shards={shards}");

    [Fact]
    public void A_close_at_any_moment_releases_all_buffers() => Each(static (bench, _) =>
    {
        var (before, random) = (bench.World.LeakedLeases(), new Prng(bench.World.Seed));
        for (var i = 0; i < 30; i++)
        {
            var client = bench.Connect();
            for (var left = random.Below(60); left > 0; left--)
            {
                client.Send(bench.Produce("t", "v"), Version, 0);
                bench.RunForMs(random.Below(8));
            }
            client.Send(random.Chance(1, 2) ? [0, 0, 1, 0, 7] : [255, 255, 255, 255]);
            bench.RunForMs(random.Below(4));
            client.Close();
        }
        bench.RunForMs(3_000);
        Assert.Equal(before, bench.World.LeakedLeases());
    });

    [Fact]
    public void A_damaged_batch_is_refused() => Each(static (bench, client) =>
    {
        var request = bench.Produce("t", "value");
        Assert.Equal(ErrorCode.None, ErrorOf(bench, client, request));
        var part = request.TopicData[0].PartitionData[0];
        byte[] damaged = [.. part.Records.Memory.Span[..^2], 0, 0];
        request.TopicData[0].PartitionData.Add(new() { Index = 1, Records = RecordData.Copied(damaged) });

        var errors = bench.Ask<ProduceResponse>(client, request, Version).Responses[0].PartitionResponses;

        Assert.Equal([ErrorCode.None, ErrorCode.CorruptMessage], errors.Select(static it => it.ErrorCode));
    });

    [Fact]
    public void New_rules_of_a_topic_hold_for_the_next_batch() => Each(static (bench, client) =>
    {
        Assert.Equal(ErrorCode.None, ErrorOf(bench, client, bench.Produce("t", "without a key")));
        bench.Ask<DeleteTopicsResponse>(client, NodeBench.Deletion("t"), 6);
        bench.CreateTopic(client, "t", 1, "cleanup.policy=compact");
        Assert.Equal(ErrorCode.InvalidRecord, ErrorOf(bench, client, bench.Produce("t", "without a key")));
    });

    [Fact]
    public void A_client_that_never_reads_is_held_back_and_then_closed() => Each(
        static (bench, client) =>
        {
            var request = bench.Produce("t", new string('v', 900_000));
            Assert.Equal(ErrorCode.None, ErrorOf(bench, client, request));
            client.IsReading = false;
            for (var i = 0; i < 40; i++)
            {
                client.Send(i < 20 ? NodeBench.Fetch("t", 0, waitMs: 0) : request, FetchVersion, i);
            }
            bench.RunForMs(3_000);
            Assert.InRange(client.UnsentBytes, 1, long.MaxValue);
            bench.Until(() => bench.World.Trace.Marks.ContainsKey("idle-connection-closed"));
        },
        "connections.max.idle.ms=5000");

    [Fact]
    public void A_slow_request_is_not_idle() => Each(
        static (bench, client) =>
        {
            client.Send([0, 0, 1, 0]);
            for (var i = 0; i < 30; i++)
            {
                client.Send([0]);
                bench.RunForMs(100);
            }
            Assert.True(client.IsOpen);
        },
        "connections.max.idle.ms=400");

    [Fact]
    public void Unfinished_requests_count_on_every_shard() => Each(
        static (bench, first) =>
        {
            var second = bench.Connect();
            ErrorOf(bench, second, bench.Produce("t", "v"));
            foreach (var client in new[] { first, second })
            {
                client.Send([0, 1, 0, 0, .. new byte[6_000]]);
                bench.RunForMs(80);
            }
            Assert.Equal((false, true), (first.IsOpen, second.IsOpen));
        },
        "queued.max.request.bytes=10000");

    [Theory]
    [InlineData(100)]
    [InlineData(20_000)]
    public void Connections_leave_a_busy_main_shard_and_return(int bytes)
    {
        var bench = new NodeBench(1, "num.network.shards=1");
        bench.CreateTopic(bench.Connect(), "t");
        Load(bench, bytes);
        bench.RunForMs(2_000);

        var marks = bench.World.Trace.Marks;
        Assert.Equal(marks["connection-relayed"], marks.GetValueOrDefault("connection-returned"));
    }

    [Fact]
    public void The_main_shard_serves_all_load_until_a_network_shard_can_start()
    {
        var bench = new NodeBench(1, "num.network.shards=1");
        bench.CreateTopic(bench.Connect(), "t");
        var main = bench.World.Node(new NodeId(1)).Shard!;

        main.RefusesThreads = true;
        Load(bench, 20_000);
        Assert.DoesNotContain("connection-relayed", bench.World.Trace.Marks.Keys);

        main.RefusesThreads = false;
        bench.RunForMs(10_000);
        Load(bench, 20_000);
        Assert.Contains("connection-relayed", bench.World.Trace.Marks.Keys);
    }

    private static void Load(NodeBench bench, int bytes)
    {
        RawClient[] clients = [bench.Connect(), bench.Connect()];
        for (var i = 0; i < 300; i++)
        {
            var request = bench.Produce("t", new string('v', bytes));
            Assert.Equal(ErrorCode.None, ErrorOf(bench, clients[i % 2], request));
            bench.RunForMs(5);
        }
    }

    private static ErrorCode ErrorOf(NodeBench bench, RawClient client, ProduceRequest request) =>
        bench.Ask<ProduceResponse>(client, request, Version).Responses[0].PartitionResponses[0].ErrorCode;

    private static void Each(Action<NodeBench, RawClient> test, params string[] settings)
    {
        for (var seed = 1UL; seed <= Seeds; seed++)
        {
            var bench = new NodeBench(seed, ["num.network.shards=3", "shard.placement=random", .. settings]);
            var client = bench.Connect();
            bench.CreateTopic(client, "t", partitions: 2);
            client.Answers.Clear();
            test(bench, client);
            Assert.Null(bench.World.Violation);
        }
    }
}
