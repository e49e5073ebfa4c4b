using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Net;
using Testbed.Wire;

namespace Testbed.Tests.Benchmarks;

/// <summary>
/// Measures transactions on any cluster. A transaction writes 100 records of 100 bytes to 10 partitions, and
/// commits a group's offsets for these partitions. Each producer runs one transaction after another.
/// </summary>
internal sealed class TransactionMeasurement(ShardHost host, NetworkAddress bootstrap) : IProduceListener
{
    private const string Topic = "measured-transactions";
    private const int PartitionCount = 10;
    private const int RecordCount = 100;
    private const int DefaultReplication = -1;
    private const int PatienceMs = 120_000;

    private readonly ClusterOptions _cluster = new() { Bootstrap = [bootstrap] };
    private readonly byte[] _value = new byte[100];
    private readonly List<double> _latenciesMs = [];    // the shard's, until all producers have finished

    /// <param name="bootstrap">A broker. Its default.replication.factor applies to the topic.</param>
    /// <param name="count">The number of transactions per producer and round.</param>
    /// <param name="producerCount">The number of concurrent producers.</param>
    /// <param name="brokers">The local processes whose processor time is summed, if any.</param>
    /// <param name="report">Receives the results.</param>
    public static async Task Run(
        NetworkAddress bootstrap, int count, int producerCount, Process[] brokers, FigureSink report)
    {
        var host = new ShardHost(new ShardOptions { Id = new ShardId(new NodeId(0), 0) });
        host.Start(static _ => { });
        var measurement = new TransactionMeasurement(host, bootstrap);
        await measurement.OnShard(measurement.CreateTopic);
        var producers = new List<TransactionalProducer>();
        for (var index = 0; index < producerCount; index++)
        {
            await measurement.OnShard(async () => producers.Add(await measurement.Start($"{Topic}-{index}")));
        }

        var cost = new WarmCost(brokers);
        for (var round = 0; cost.BeginRound() && (round == 0 || brokers.Length > 0); round++)
        {
            measurement._latenciesMs.Clear();
            await Task.WhenAll(producers.Select(
                (producer, index) => measurement.OnShard(() => measurement.Repeat(producer, index, count))));
            cost.EndRound(count * producerCount);
        }
        host.Stop();
        await host.Completion;

        var name = $"a transaction, {producerCount} at a time";
        var sorted = measurement._latenciesMs.Order().ToList();
        report(
            $"Latency of {name}: median / 99th percentile",
            $"{sorted[sorted.Count / 2]:F1} / {sorted[sorted.Count * 99 / 100]:F1} ms");
        if (brokers.Length > 0)
        {
            report($"Processor time for {name}", $"{cost.Us / 1e3:F1} ms{cost.Remark}");
        }
    }

    /// <summary>Does nothing, because the commit fails if a record has failed.</summary>
    public void OnProduced(long token, in ProduceResult result)
    {
    }

    private static void Require(TransactionalResult result)
    {
        if (!result.IsOk)
        {
            throw new InvalidOperationException($"a transactional call failed: {result}");
        }
    }

    private Task OnShard(Func<EngineTask> step)
    {
        var isDone = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        host.Post(() => _ = Complete());
        return Task.WhenAny(isDone.Task, host.Completion).Unwrap();

        async EngineTask Complete()
        {
            await step();
            isDone.SetResult();
        }
    }

    private async EngineTask CreateTopic()
    {
        var cluster = new ClusterClient(host, _cluster);
        var topic = new NewTopic(Topic, PartitionCount, DefaultReplication);
        var created = await new Admin(cluster).CreateTopics([topic], PatienceMs);
        Invariant.Assert(created.IsOk);
        Invariant.Assert(created.Value[0].Error is ErrorCode.None or ErrorCode.TopicAlreadyExists);
        cluster.Close();
    }

    private async EngineTask<TransactionalProducer> Start(string id)
    {
        var options = new TransactionalOptions { TransactionalId = id };
        var producer = new TransactionalProducer(new ClusterClient(host, _cluster), options, new());
        Require(await producer.Init(PatienceMs));
        await producer.Prepare(Topic, host.Now.PlusMs(PatienceMs));
        return producer;
    }

    private async EngineTask Repeat(TransactionalProducer producer, int index, int count)
    {
        var group = new ConsumerGroupIdentity($"{Topic}-{index}");
        var offsets = new SortedDictionary<TopicPartition, OffsetAndMetadata>();
        for (var number = 0; number < count; number++)
        {
            var since = Stopwatch.GetTimestamp();
            Require(await producer.Begin(PatienceMs));
            for (var record = 0; record < RecordCount; record++)
            {
                var partition = record % PartitionCount;
                producer.Send(new ProducerRecord(Topic, null, _value) { Partition = partition }, this, 0);
                offsets[new TopicPartition(Topic, partition)] = new OffsetAndMetadata(new Offset(number));
            }
            Require(await producer.SendOffsets(offsets, group, PatienceMs));
            Require(await producer.Commit(PatienceMs));
            _latenciesMs.Add(Stopwatch.GetElapsedTime(since).TotalMilliseconds);
        }
    }
}
