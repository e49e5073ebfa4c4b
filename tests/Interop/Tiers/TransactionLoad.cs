using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Confluent.Kafka;

namespace Testbed.Tests.Interop;

/// <summary>
/// Writes transactions to all partitions of a topic with Confluent.Kafka, and aborts every fifth. It
/// remembers the records of those whose commit was acknowledged.
/// </summary>
internal sealed class TransactionLoad(string brokers, string topic, int partitionCount) : IDisposable
{
    private const int ValueBytes = 4_000;
    private const int RecordsPerPartition = 25;
    private const int AbortPeriod = 5;

    private static readonly TimeSpan CallLimit = TimeSpan.FromSeconds(10);

    private readonly IProducer<Null, string> _producer = new ProducerBuilder<Null, string>(new ProducerConfig
    {
        BootstrapServers = brokers,
        TransactionalId = topic,
        TopicMetadataRefreshIntervalMs = 3_000,
    }).SetLogHandler(static (_, _) => { }).Build();

    private int _number;

    /// <summary>The values that each partition must have, in their order.</summary>
    public List<string> Committed { get; } = [];

    /// <summary>Ends when each partition has got so many more committed bytes.</summary>
    public Task Write(long sizeBytes) => Task.Factory.StartNew(
        () =>
        {
            if (_number == 0)
            {
                Retry(() => _producer.InitTransactions(CallLimit));
            }
            for (var wanted = Committed.Count + (sizeBytes / ValueBytes); Committed.Count <= wanted;)
            {
                WriteTransaction(++_number);
            }
        },
        default,
        TaskCreationOptions.LongRunning,
        TaskScheduler.Default);

    public void Dispose() => _producer.Dispose();

    private static void Retry(Action call)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                call();
                return;
            }
            catch (KafkaRetriableException) when (attempt < 12)
            {
                // The call goes on where it has stopped.
            }
        }
    }

    private void WriteTransaction(int number)
    {
        var values = Enumerable.Range(0, RecordsPerPartition)
            .Select(it => $"{number}.{it}".PadRight(ValueBytes, (char)('a' + it))).ToList();
        _producer.BeginTransaction();
        try
        {
            foreach (var partition in Enumerable.Range(0, partitionCount))
            {
                var place = new TopicPartition(topic, partition);
                values.ForEach(value => _producer.Produce(place, new() { Value = value }));
            }
            if (number % AbortPeriod != 0)
            {
                Retry(() => _producer.CommitTransaction(CallLimit));
                Committed.AddRange(values);
                return;
            }
            _producer.Flush(CallLimit);
        }
        catch (KafkaTxnRequiresAbortException)
        {
            // A fault has ended the transaction, so its records must stay hidden too.
        }
        Retry(() => _producer.AbortTransaction(CallLimit));
    }
}
