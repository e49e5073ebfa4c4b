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
/// <param name="report">Receives the results.</param>
internal sealed class BrokerMeasurement(ClusterClient cluster, Process[] brokers, FigureSink report)
{
    private const int PatienceMs = 120_000;
    private const int LoadMs = 1_500;
    private const int CompareMs = 20_000;
    private const int TurnRequests = 50;
    private const int IdleMs = 20_000;
    private const int IdlePartitions = 1_000;
    private const int RecordBytes = 1024;

    private readonly TopicPartition _partition = new($"measured-{Guid.NewGuid():N}", 0);

    private double ProcessorMs => brokers.Sum(static broker => broker.TotalProcessorTime.TotalMilliseconds);

    public static Task Run(string what, NetworkAddress bootstrap, Process[] brokers) => OnShard(connect =>
    {
        var measurement = new BrokerMeasurement(connect(bootstrap), brokers, Print);
        return what == "requests" ? measurement.Requests()
            : what == "idle" ? measurement.Idle()
            : PrintFailover();

        async EngineTask PrintFailover()
        {
            var (killed, pauseMs) = await measurement.Failover();
            Print($"Pause after the kill of broker {killed}", $"{pauseMs} ms");
        }
    });

    public static void Print(string name, string value) => Console.WriteLine($"{name}: {value}");

    /// <summary>Creates topics, and waits until the last one's last partitions take writes.</summary>
    public static async EngineTask Create(ClusterClient cluster, NewTopic[] topics)
    {
        var created = await new Admin(cluster).CreateTopics(topics, PatienceMs);
        Invariant.Assert(created.IsOk && created.Value.All(static it => it.Error == ErrorCode.None));
        var producer = new Producer(cluster, new ProducerOptions { LingerMs = 0 });
        foreach (var index in Enumerable.Range(0, topics[^1].PartitionCount).TakeLast(3))
        {
            var record = new ProducerRecord(topics[^1].Name, new byte[1], new byte[1]) { Partition = index };
            Invariant.Assert((await producer.Send(record)).IsStored);
        }
    }

    /// <summary>
    /// Sends the same requests to two nodes, which take turns so often that noise hits both alike. The first
    /// round of each load only warms up.
    /// </summary>
    public static Task Compare(NetworkAddress[] addresses, Process[] nodes) => OnShard(connect =>
        new BrokerMeasurement(connect(addresses[0]), [nodes[0]], Print)
            .CompareWith(new BrokerMeasurement(connect(addresses[1]), [nodes[1]], Print)));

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
            return ($"a Produce of {kiB} KiB", Send);

            async EngineTask<int> Send() => (await producer.Send(record)).IsStored ? kiB * RecordBytes : 0;
        }

        (string, Func<EngineTask<int>>) Fetch(int kiB)
        {
            var part = new FetchRequestPartition { PartitionMaxBytes = kiB * 1024 };
            var request =
                new FetchRequest { Topics = [new() { Topic = _partition.Topic, Partitions = [part] }] };
            return ($"a Fetch of {kiB:N0} KiB", Send);

            async EngineTask<int> Send()
            {
                var outcome = await cluster.Send<FetchResponse>(leader, request, new(PatienceMs, 12, 12));
                var error = outcome.Response?.Responses[0].Partitions[0].ErrorCode;
                return error == ErrorCode.None ? kiB * 1024 : 0;
            }
        }
    }

    /// <summary>Repeats a small write with acks=all, before and after idle partitions are added.</summary>
    public async EngineTask ReplicatedWrites()
    {
        var write = (await Loads())[0].Request;
        await Load("a replicated write", write);
        await Create(cluster, [.. Enumerable.Range(0, 4).Select(it => new NewTopic($"idle-{it}", 1_000, 3))]);
        await Load("a replicated write beside 4,000 idle partitions", write);
    }

    /// <summary>Sends one request at a time on one connection.</summary>
    public async EngineTask Requests()
    {
        foreach (var (name, request) in await Loads())
        {
            await Load(name, request);
        }
        await Load("a new connection", async () =>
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
        var cost = new WarmCost(brokers);
        while (cost.BeginRound())
        {
            var (count, end) = (0, cluster.Shard.Now.PlusMs(LoadMs));
            for (; cluster.Shard.Now < end; count++)
            {
                Invariant.Assert(await request() > 0);
            }
            cost.EndRound(count);
        }
        report($"Processor time for {name}", $"{cost.Us:N0} µs{cost.Remark}");
    }

    public async EngineTask Idle()
    {
        await CreateTopic(IdlePartitions);
        await cluster.Shard.Delay(IdleMs);
        var usedMs = ProcessorMs;
        await cluster.Shard.Delay(IdleMs);
        var percent = (ProcessorMs - usedMs) * 100 / IdleMs / brokers.Length;
        Array.ForEach(brokers, static broker => broker.Refresh());
        var megabytes = brokers.Average(static broker => broker.WorkingSet64 / 1e6);
        report("Memory of a node with 1,000 idle partitions", $"{megabytes:N0} MB");
        report("Load of that node", $"{percent:F1} % of a core");
    }

    /// <summary>Kills the partition's leader, and measures the time to the next acknowledgement.</summary>
    public async EngineTask<(int Killed, long PauseMs)> Failover()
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
        return (leader.Value, watch.ElapsedMilliseconds);
    }

    private EngineTask CreateTopic(int partitions) =>
        Create(cluster, [new NewTopic(_partition.Topic, partitions, (short)brokers.Length)]);
}
