using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Operations.Sessions;

namespace Testbed.Operations.Records;

/// <summary>Sends numbered records to one topic from outside the shard, and counts the results.</summary>
internal sealed class RecordSender(ClientSession session, Producer producer, ProduceTally tally)
{
    /// <summary>The options of a producer that waits for all replicas in sync.</summary>
    public static ProducerOptions Durable { get; } = new()
    {
        Acks = Acks.All,
        IsIdempotent = true,
        IsolatesInvalidRecords = true,
        LingerMs = ProduceLimits.LingerMs,
        RequestBytesMax = ProduceLimits.RequestBytesMax,
        RecordBytesMax = ProduceLimits.RecordBytesMax,
        RequestTimeoutMs = ProduceLimits.DeliveryTimeoutMs / 2,
        DeliveryTimeoutMs = ProduceLimits.DeliveryTimeoutMs,
    };

    /// <summary>True to wait for each record's result before the next record is sent.</summary>
    public bool IsSync { get; set; }

    public ProduceTally Tally => tally;

    /// <summary>Waits until the topic is known. Messages call a record's number by the unit.</summary>
    public static async Task<RecordSender> Open(
        ClientSession session, ProducerOptions options, string topic, string unit,
        CancellationToken cancel) =>
        new(session, await session.OpenProducer(options, topic, cancel), new ProduceTally(unit));

    public static void ThrowIfNoPartition(in ProducerRecord record, long line, int partitionCount)
    {
        if (record.Partition >= partitionCount)
        {
            throw new CommandException(
                $"line {line}: topic '{record.Topic}' has partitions 0 to {partitionCount - 1}, "
                + $"and no partition {record.Partition}");
        }
    }

    /// <summary>
    /// Sends all records, even after an interrupt; the delivery timeout limits the wait. After an interrupt,
    /// <see cref="IsSync"/> no longer applies.
    /// </summary>
    public Task Send(List<(long Number, ProducerRecord Record)> records, CancellationToken cancel) =>
        session.Run(cluster => Send(cluster, records, cancel), CancellationToken.None);

    /// <summary>Waits until every record has its result.</summary>
    public Task Finish() => session.Run(Finish, CancellationToken.None);

    private async EngineTask<bool> Send(
        ClusterClient cluster, List<(long Number, ProducerRecord Record)> records, CancellationToken cancel)
    {
        foreach (var (number, record) in records)
        {
            if (record.Partition is not null && cluster.Metadata.TryTopic(record.Topic, out var topic))
            {
                ThrowIfNoPartition(record, number, topic.PartitionCount);
            }
            while (!producer.HasRoom)
            {
                await producer.WaitForRoom(Instant.Never);
            }
            if (IsSync && !cancel.IsCancellationRequested)
            {
                tally.OnProduced(number, await producer.Send(record));
            }
            else
            {
                producer.Send(record, tally, number);
            }
        }
        return true;
    }

    private async EngineTask<bool> Finish(ClusterClient cluster)
    {
        var isFlushed = await producer.Flush(Instant.Never);    // the delivery timeout limits the wait
        producer.Close();
        while (producer.UnsettledCount > 0)
        {
            await cluster.Shard.Delay(1);
        }
        return isFlushed;
    }
}
