using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Operations;
using Testbed.Operations.Records;
using Testbed.Operations.Sessions;
using Testbed.Wire.Messages;

namespace Testbed.Server.Web;

/// <summary>
/// Produces the records of an import or a copy in bounded portions, at the pace of the user's quota. Time in
/// which a broker throttles the user does not count towards the timeout.
/// </summary>
internal sealed class PacedSender(WebCall call, ClientSession session, TopicDescription topic, RecordJob job)
    : IProduceListener
{
    private const int PortionRecords = 5_000;
    private const long CheckMs = 1_000;

    private static readonly ProducerOptions Options = RecordSender.Durable with
    {
        RequestBytesMax = 1024 * 1024,
        BufferBytesMax = long.MaxValue,
        DeliveryTimeoutMs = int.MaxValue,
    };

    private readonly List<(int? Partition, long Number, ProducerRecord Record)> _portion = [];
    private Producer? _producer;
    private long _portionBytes;

    /// <summary>Returns false if the caller must call <see cref="Flush"/> before it adds more.</summary>
    public bool Add(int? partition, long number, in ProducerRecord record)
    {
        _portion.Add((partition, number, record));
        _portionBytes += record.SizeBytes + (64L * record.Headers.Length);
        return _portion.Count < PortionRecords && _portionBytes < WebLimits.PageBytes;
    }

    public async Task Flush()
    {
        if (_portion.Count == 0)
        {
            return;
        }
        if (_producer is null)
        {
            await session.Run(AwaitQuota, call.Cancel);
            _producer = await session.OpenProducer(Options, topic.Name, call.Cancel);
        }
        await session.Run(Send, call.Cancel);
        _portion.Clear();
        _portionBytes = 0;
    }

    public void OnProduced(long token, in ProduceResult result)
    {
        // The end of the session fails the records on their way, although a broker may still store them.
        if (result.Status != ProduceStatus.Closed && !call.Cancel.IsCancellationRequested)
        {
            job.OnResult(_portion[(int)token].Partition, _portion[(int)token].Number, result);
        }
    }

    /// <summary>
    /// A broker stores the first request of a new connection whatever the user's debt is. So that request is
    /// an empty one, and its response tells how long to wait.
    /// </summary>
    private async EngineTask<bool> AwaitQuota(ClusterClient cluster)
    {
        foreach (var leader in topic.Partitions.Select(static it => it.Leader).Except([NodeId.None]))
        {
            var outcome = await cluster.Send<ProduceResponse>(
                leader, new ProduceRequest { Acks = 1 }, new RequestOptions(WebCall.TimeoutMs));
            await cluster.Shard.Delay(outcome.Response?.ThrottleTimeMs ?? 0);
        }
        return true;
    }

    private async EngineTask<bool> Send(ClusterClient cluster)
    {
        var (producer, shard) = (_producer!, cluster.Shard);
        job.OnSent(_portion.Count);
        foreach (var (index, (_, _, record)) in _portion.Index())
        {
            producer.Send(record, this, index);
        }
        var (activeAt, left) = (shard.Now, producer.UnsettledCount);
        while (!await producer.Flush(shard.Now.PlusMs(CheckMs)))
        {
            if (producer.UnsettledCount < left
                || cluster.Metadata.Brokers.Keys.Any(
                    it => cluster.ThrottledUntil(new NodeId(it)) > shard.Now))
            {
                (activeAt, left) = (shard.Now, producer.UnsettledCount);
            }
            else if (shard.Now.MsSince(activeAt) > ProduceLimits.DeliveryTimeoutMs)
            {
                throw new CommandException(
                    $"'{topic.Name}' accepts no records; check its leaders and its ISR");
            }
        }

        // A result may reach its listener a moment after the flush has ended.
        while (producer.UnsettledCount > 0)
        {
            await shard.Delay(1);
        }
        return true;
    }
}
