using System;
using System.Collections.Generic;
using System.Linq;
using System.Numerics;
using System.Threading;
using Confluent.Kafka;
using Testbed.Sim.Plans;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Runs;

/// <summary>Writes the records of one call of Produce, exactly once, and notes their places.</summary>
internal sealed class InputFeed<TKey, TValue>(
    ServiceHost host,
    ScenarioPlan plan,
    string topic,
    List<Message<TKey, TValue>> messages,
    List<FedInput> inputs)
{
    private const int LateInputsMs = 2_000;    // inputs are spread over this time if the faults have ended
    private const int TransactionMs = 600_000;
    private const int TransactionsPerFeed = 6;    // at least, unless there are fewer records

    private ProcessHost Host => host.Inner;

    /// <summary>Sends in bursts, with pauses that fill the time until the faults end.</summary>
    public void Send()
    {
        using var producer = host.Producer<TKey, TValue>(Config());
        var (start, times) = (host.Time.GetTimestamp(), DrawTimesMs());
        if (plan.HasOffsetGaps)
        {
            Retry(() => producer.InitTransactions(Timeout.InfiniteTimeSpan));
        }
        var size = plan.HasOffsetGaps ? Math.Max(messages.Count / TransactionsPerFeed, 1) : 1;
        foreach (var indexes in Enumerable.Range(0, messages.Count).Chunk(size))
        {
            var left = TimeSpan.FromMilliseconds(times[indexes[0]]) - host.Time.GetElapsedTime(start);
            host.Sleep(left > TimeSpan.Zero ? left : TimeSpan.Zero);
            if (plan.HasOffsetGaps)
            {
                SendInTransaction(producer, indexes);
            }
            else
            {
                producer.Produce(topic, messages[indexes[0]], report => OnStored(indexes[0], report));
            }
        }
        producer.Flush();
    }

    private void Retry(Action call)
    {
        while (true)
        {
            try
            {
                call();
                return;
            }
            catch (KafkaRetriableException)
            {
                host.Sleep(TimeSpan.FromSeconds(1));
            }
        }
    }

    private ProducerConfig Config()
    {
        var config =
            new ProducerConfig { EnableIdempotence = true, QueueBufferingMaxMessages = int.MaxValue };
        if (plan.HasOffsetGaps)
        {
            config.TransactionalId = $"inputs-of-{topic}";
            config.TransactionTimeoutMs = TransactionMs;
        }
        else
        {
            config.MessageTimeoutMs = 0;
        }
        if (Host.Cluster.PartitionCount(topic) > 1)
        {
            config.StickyPartitioningLingerMs = 0;
        }
        return config;
    }

    private List<int> DrawTimesMs()
    {
        var random = host.Process.Shard.Random($"inputs of {topic}");
        var leftMs = (Host.Aimed.HealsAt.Ticks - Host.World.Now.Ticks) / TimeSpan.TicksPerMillisecond;
        var spanMs = plan.HasBacklog ? 1 : (int)Math.Max(leftMs, LateInputsMs);

        // Rounding keeps the times of the first inputs the same while shrinking removes others.
        var slots = (int)BitOperations.RoundUpToPowerOf2((uint)messages.Count);
        var bursts =
            Enumerable.Range(0, 1 + random.Below(slots + 1)).Select(_ => random.Below(spanMs)).ToList();
        return [.. Enumerable.Range(0, slots).Select(_ => bursts[random.Below(bursts.Count)]).Order()];
    }

    private void SendInTransaction(IProducer<TKey, TValue> producer, int[] indexes)
    {
        SortedDictionary<int, DeliveryReport<TKey, TValue>> reports = [];
        try
        {
            producer.BeginTransaction();
            foreach (var index in indexes)
            {
                producer.Produce(topic, messages[index], report => reports[index] = report);
            }
            Retry(producer.CommitTransaction);
        }
        catch (KafkaTxnRequiresAbortException)
        {
            Retry(producer.AbortTransaction);
            if (!reports.Values.Any(static report => report.Error.IsBrokerError))
            {
                SendInTransaction(producer, indexes);
                return;
            }
        }
        foreach (var (index, report) in reports)
        {
            OnStored(index, report);
        }
    }

    private void OnStored(int index, DeliveryReport<TKey, TValue> report)
    {
        if (report.Error.IsError)
        {
            throw new InvalidOperationException($"{topic} refused an input: {report.Error.Reason}");
        }
        var place = ToldRecord.PlaceOf(new(topic, report.Partition), report.Offset);
        inputs[index].Place = place;
        Host.Journal.UnstoredCount--;
        Host.Journal.Inputs.Add(place);
    }
}

/// <summary>A value that the test has passed to Produce.</summary>
internal sealed class FedInput(object? value)
{
    public object? Value => value;

    /// <summary>The partition and the offset; null until the record is stored.</summary>
    public string? Place { get; set; }
}
