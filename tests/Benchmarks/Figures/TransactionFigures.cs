using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;

namespace Testbed.Tests.Benchmarks;

/// <summary>
/// Measures transactions. A transaction writes 100 records of 100 bytes to 10 partitions, and commits a
/// group's offsets for these partitions. Each producer runs one transaction after another.
/// </summary>
internal sealed class TransactionFigures(MeasuredCluster cluster, FigureSheet sheet) : IProduceListener
{
    private const string Topic = "transactions";
    private const int PartitionCount = 10;
    private const int RecordCount = 100;
    private const int PatienceMs = MeasuredCluster.PatienceMs;

    private readonly byte[] _value = new byte[100];
    private readonly List<double> _latenciesMs = [];    // of the current turn

    public static Task Run(IEnumerable<Product> products, FigureSheet sheet) =>
        MeasuredCluster.Of(products, 3, async clusters =>
        {
            var loads = new List<Load>();
            foreach (var cluster in clusters)
            {
                await cluster.Create(new NewTopic(Topic, PartitionCount, 3));
                loads.Add(await new TransactionFigures(cluster, sheet).LoadOf(producerCount: 64));
                loads.Add(await new TransactionFigures(cluster, sheet).LoadOf(producerCount: 1));
            }
            await Turns.Measure(sheet, loads);
        });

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

    private async Task<Load> LoadOf(int producerCount)
    {
        var name = $"a transaction, {producerCount} at a time";
        var producers = await Task.WhenAll(
            Enumerable.Range(0, producerCount).Select(_ => cluster.Clients.Run(Start)));
        var load = Load.Of(name, cluster, producers);
        return load with
        {
            Unit = ("ms", 1_000),
            Turn = () =>
            {
                _latenciesMs.Clear();
                return load.Turn();
            },
            OnMeasured = () =>
                sheet.Add($"Median latency of {name}", cluster.Name, FigureSheet.Median(_latenciesMs), "ms"),
        };
    }

    private async EngineTask<Func<EngineTask>> Start()
    {
        var id = $"{Guid.NewGuid():N}";
        var producer = new TransactionalProducer(cluster.Connect(), new() { TransactionalId = id }, new());
        Require(await producer.Init(PatienceMs));
        await producer.Prepare(Topic, cluster.Shard.Now.PlusMs(PatienceMs));
        return () => Transact(producer, new ConsumerGroupIdentity(id));
    }

    private async EngineTask Transact(TransactionalProducer producer, ConsumerGroupIdentity group)
    {
        var offsets = new SortedDictionary<TopicPartition, OffsetAndMetadata>();
        var since = Stopwatch.GetTimestamp();
        Require(await producer.Begin(PatienceMs));
        for (var record = 0; record < RecordCount; record++)
        {
            var partition = record % PartitionCount;
            producer.Send(new ProducerRecord(Topic, null, _value) { Partition = partition }, this, 0);
            offsets[new TopicPartition(Topic, partition)] = new OffsetAndMetadata(new Offset(record));
        }
        Require(await producer.SendOffsets(offsets, group, PatienceMs));
        Require(await producer.Commit(PatienceMs));
        _latenciesMs.Add(Stopwatch.GetElapsedTime(since).TotalMilliseconds);
    }
}
