using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Net;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Tests.Benchmarks;

/// <summary>
/// Measures the cost of requests, of idle partitions and of a failover, on any local cluster.
/// </summary>
/// <param name="cluster">A client of the cluster.</param>
/// <param name="brokers">The processes of the brokers 1, 2 and so on.</param>
internal sealed class BrokerMeasurement(ClusterClient cluster, Process[] brokers)
{
    private const int PatienceMs = 120_000;
    private const int LoadMs = 4_000;
    private const int CompareMs = 20_000;
    private const int TurnRequests = 50;
    private const int IdleMs = 20_000;
    private const int IdlePartitions = 1_000;
    private const int RecordBytes = 1024;

    private readonly TopicPartition _partition = new($"measured-{Guid.NewGuid():N}", 0);

    private double ProcessorMs => brokers.Sum(static broker => broker.TotalProcessorTime.TotalMilliseconds);

    public static Task Run(string what, NetworkAddress bootstrap, Process[] brokers) => OnShard(connect =>
    {
        var measurement = new BrokerMeasurement(connect(bootstrap), brokers);
        return what == "requests" ? measurement.Requests()
            : what == "idle" ? measurement.Idle()
            : measurement.Failover();
    });

    /// <summary>
    /// Sends the same requests to two nodes, which take turns so often that noise hits both alike. The first
    /// round of each load only warms up.
    /// </summary>
    public static Task Compare(NetworkAddress[] addresses, Process[] nodes) => OnShard(connect =>
        new BrokerMeasurement(connect(addresses[0]), [nodes[0]])
            .CompareWith(new BrokerMeasurement(connect(addresses[1]), [nodes[1]])));

    /// <param name="measure">Gets a function that creates the client of a cluster.</param>
    public static async Task OnShard(Func<Func<NetworkAddress, ClusterClient>, EngineTask> measure)
    {
        using var security = new ClientSecurity(
            (Environment.GetEnvironmentVariable("CLIENT_CONFIG") is { } file
                ? await File.ReadAllLinesAsync(file)
                : [])
                .Select(static line => line.Split('=', 2))
                .Where(static parts => parts.Length == 2)
                .ToDictionary(static parts => parts[0], static parts => parts[1]));
        var connections = new ConnectionOptions { Security = security.Connections };
        var host = new ShardHost(new ShardOptions { Id = new ShardId(new NodeId(0), 0) });
        host.Start(shard => _ = Measure(shard));
        if (await host.Completion is { } error)
        {
            throw new InvalidOperationException("the measurement failed", error);
        }

        async EngineTask Measure(IShard shard)
        {
            await measure(address => new(shard, new() { Bootstrap = [address], Connections = connections }));
            host.Stop();
        }
    }

    private async EngineTask CompareWith(BrokerMeasurement second)
    {
        foreach (var (one, other) in (await Loads()).Zip(await second.Loads()))
        {
            var ratio = 0.0;
            for (var round = 0; round < 2; round++)
            {
                var (firstMs, secondMs) = (ProcessorMs, second.ProcessorMs);
                var end = cluster.Shard.Now.PlusMs(CompareMs);
                while (cluster.Shard.Now < end)
                {
                    await Repeat(one.Request);
                    await Repeat(other.Request);
                }
                ratio = (second.ProcessorMs - secondMs) / (ProcessorMs - firstMs);
            }
            Console.WriteLine($"{one.Name}: the second node takes {ratio:F3} of the first one's time");
        }

        static async EngineTask Repeat(Func<EngineTask<int>> request)
        {
            for (var i = 0; i < TurnRequests; i++)
            {
                Invariant.Assert(await request() > 0);
            }
        }
    }

    /// <summary>Each request returns the bytes that it has moved, or 0 after a failure.</summary>
    private async EngineTask<List<(string Name, Func<EngineTask<int>> Request)>> Loads()
    {
        await CreateTopic(1);
        var producer = new Producer(cluster, new ProducerOptions { LingerMs = 0, IsIdempotent = false });
        var leader = (await cluster.FindLeader(_partition, cluster.Shard.Now.PlusMs(PatienceMs))).Leader.Node;
        return [Produce(1), Produce(16), Fetch(64), Fetch(1024)];

        (string, Func<EngineTask<int>>) Produce(int kiB)
        {
            var record =
                new ProducerRecord(_partition.Topic, null, new byte[kiB * RecordBytes]) { Partition = 0 };
            return ($"produce {kiB} KiB", Send);

            async EngineTask<int> Send() => (await producer.Send(record)).IsStored ? kiB * RecordBytes : 0;
        }

        (string, Func<EngineTask<int>>) Fetch(int kiB)
        {
            var part = new FetchRequestPartition { PartitionMaxBytes = kiB * 1024 };
            var request =
                new FetchRequest { Topics = [new() { Topic = _partition.Topic, Partitions = [part] }] };
            return ($"fetch {kiB} KiB", Send);

            async EngineTask<int> Send()
            {
                var outcome = await cluster.Send<FetchResponse>(leader, request, new(PatienceMs, 12, 12));
                var error = outcome.Response?.Responses[0].Partitions[0].ErrorCode;
                return error == ErrorCode.None ? kiB * 1024 : 0;
            }
        }
    }

    /// <summary>
    /// One request at a time on one connection. The first round of each load only warms up.
    /// </summary>
    private async EngineTask Requests()
    {
        foreach (var (name, request) in await Loads())
        {
            await Load(name, request);
        }
        await Load("new connection", async () =>
        {
            var connection = new BrokerConnection(
                cluster.Shard, cluster.Options.Bootstrap[0], cluster.Options.Connections);
            var outcome = await connection.Send<MetadataResponse>(new MetadataRequest(), new(PatienceMs));
            connection.Close();
            return outcome.HasResponse ? 1 : 0;
        });
    }

    private async EngineTask Load(string name, Func<EngineTask<int>> request)
    {
        for (var round = 0; round < 2; round++)
        {
            var (usedMs, end) = (ProcessorMs, cluster.Shard.Now.PlusMs(LoadMs));
            var (count, bytes) = (0, 0L);
            for (; cluster.Shard.Now < end; count++)
            {
                var moved = await request();
                Invariant.Assert(moved > 0);
                bytes += moved;
            }
            if (round == 1)
            {
                var eachUs = (ProcessorMs - usedMs) * 1_000 / count;
                Console.WriteLine(
                    $"{name}: {eachUs:F0} us of processor time each, {count * 1_000 / LoadMs} a second, "
                        + $"{bytes / 1_000 / LoadMs} MB/s");
            }
        }
    }

    private async EngineTask Idle()
    {
        await CreateTopic(IdlePartitions);
        await cluster.Shard.Delay(IdleMs);
        var usedMs = ProcessorMs;
        await cluster.Shard.Delay(IdleMs);
        var percent = (ProcessorMs - usedMs) * 100 / IdleMs / brokers.Length;
        Array.ForEach(brokers, static broker => broker.Refresh());
        var memory = string.Join(", ", brokers.Select(static broker => broker.WorkingSet64 / 1_000_000));
        Console.WriteLine(
            $"{IdlePartitions} idle partitions: {percent:F2} % of a core per node; {memory} MB");
    }

    /// <summary>Kills the partition's leader, and measures the time to the next acknowledgement.</summary>
    private async EngineTask Failover()
    {
        await CreateTopic(1);
        var producer = new Producer(cluster, new ProducerOptions { LingerMs = 0 });
        var record = new ProducerRecord(_partition.Topic, null, new byte[RecordBytes]) { Partition = 0 };
        Invariant.Assert((await producer.Send(record)).IsStored);
        var leader = cluster.KnownLeader(_partition).Leader.Node;
        brokers[leader.Value - 1].Kill();
        brokers[leader.Value - 1].WaitForExit(10);
        var watch = Stopwatch.StartNew();
        Invariant.Assert((await producer.Send(record)).IsStored);
        Console.WriteLine(
            $"killed broker {leader}; next acknowledgement after {watch.ElapsedMilliseconds} ms");
    }

    private async EngineTask CreateTopic(int partitions)
    {
        var topic = new NewTopic(_partition.Topic, partitions, (short)brokers.Length);
        var created = await new Admin(cluster).CreateTopics([topic], PatienceMs);
        Invariant.Assert(created is { IsOk: true, Value: [{ Error: ErrorCode.None }] });
    }
}
