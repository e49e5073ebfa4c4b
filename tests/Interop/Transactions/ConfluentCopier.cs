using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using Confluent.Kafka;

namespace Testbed.Tests.Interop;

/// <summary>
/// Copies records with Confluent.Kafka, and commits their offsets in the same transactions. It aborts every
/// seventh transaction on purpose. Its clients live until the process exits.
/// </summary>
internal sealed class ConfluentCopier
{
    private const int AbortPeriod = 7;

    /// <summary>Short, for the same reason as in <see cref="MemberProgram"/>.</summary>
    private const int MetadataRefreshMs = 3_000;

    private static readonly TimeSpan BatchTime = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan CallLimit = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The process exits when a transaction takes longer. SendOffsetsToTransaction can hang beyond its
    /// timeout after the group coordinator has died (librdkafka's issues 5456 and 5511).
    /// </summary>
    private static readonly TimeSpan TransactionLimit = TimeSpan.FromSeconds(10);

    private readonly List<ConsumeResult<string, string>> _batch = [];
    private readonly IProducer<string, string> _producer;
    private readonly IConsumer<string, string> _consumer;
    private readonly string _input;
    private readonly string _output;
    private volatile string _lastCall = "";

    public ConfluentCopier(string brokers, string input, string output)
    {
        _input = input;
        _output = output;
        _producer = new ProducerBuilder<string, string>(new ProducerConfig
        {
            BootstrapServers = brokers,
            TopicMetadataRefreshIntervalMs = MetadataRefreshMs,
            TransactionalId = output,
            TransactionTimeoutMs = (int)TransactionLimit.TotalMilliseconds,
        }).Build();
        var consuming = new ConsumerConfig
        {
            BootstrapServers = brokers,
            TopicMetadataRefreshIntervalMs = MetadataRefreshMs,
            GroupId = output,
            AutoOffsetReset = AutoOffsetReset.Earliest,
            EnableAutoCommit = false,
            IsolationLevel = IsolationLevel.ReadCommitted,
            SessionTimeoutMs = MemberProgram.SessionMs,
            HeartbeatIntervalMs = 1_000,
        };
        // After a rebalance, the consumer reads again from the committed offsets.
        _consumer = new ConsumerBuilder<string, string>(consuming)
            .SetPartitionsRevokedHandler((_, _) => _batch.Clear())
            .Build();
    }

    /// <exception cref="KafkaException">A fatal error. The method ends in no other way.</exception>
    public void Run()
    {
        Retry(() => _producer.InitTransactions(CallLimit));
        _consumer.Subscribe(_input);
        for (var number = 1; ; number++)
        {
            FillBatch();
            using var watchdog = new Timer(_ => GiveUp(), null, TransactionLimit, Timeout.InfiniteTimeSpan);
            _producer.BeginTransaction();
            if (!CommitsBatch(isAborted: number % AbortPeriod == 0))
            {
                Retry(() => _producer.AbortTransaction(CallLimit));
                foreach (var first in _batch.DistinctBy(static record => record.Partition))
                {
                    _consumer.Seek(first.TopicPartitionOffset);
                }
            }
        }
    }

    private void FillBatch()
    {
        _batch.Clear();
        var since = Stopwatch.StartNew();
        while (_batch.Count == 0 || since.Elapsed < BatchTime)
        {
            if (_consumer.Consume(BatchTime) is { } record)
            {
                _batch.Add(record);
            }
        }
    }

    private bool CommitsBatch(bool isAborted)
    {
        var ends = _batch.GroupBy(static record => record.TopicPartition)
            .Select(static records => new TopicPartitionOffset(records.Key, records.Last().Offset + 1));
        try
        {
            _batch.ForEach(record => _producer.Produce(_output, record.Message));
            Retry(() => _producer.SendOffsetsToTransaction(ends, _consumer.ConsumerGroupMetadata, CallLimit));
            if (isAborted)
            {
                _producer.Flush(CallLimit);
                return false;
            }
            Retry(() => _producer.CommitTransaction(CallLimit));
            return true;
        }
        catch (KafkaTxnRequiresAbortException failure)
        {
            Console.Error.WriteLine(failure.Message);
            return false;
        }
    }

    private void GiveUp()
    {
        Console.Error.WriteLine($"the transaction has timed out in {_lastCall}");
        using var process = Process.GetCurrentProcess();
        process.Kill();
    }

    private void Retry(Action call, [CallerArgumentExpression(nameof(call))] string text = "")
    {
        _lastCall = text;
        while (true)
        {
            try
            {
                call();
                return;
            }
            catch (KafkaRetriableException failure)
            {
                Console.Error.WriteLine(failure.Message);
            }
        }
    }
}
