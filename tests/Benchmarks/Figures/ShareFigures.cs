using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Tests.Benchmarks;

/// <summary>
/// Measures a node's processor time for each record of a share group. In each turn, a new group of five
/// members accepts records of two partitions.
/// </summary>
internal sealed class ShareFigures(MeasuredCluster node) : IProduceListener
{
    private const string Backlog = "backlog";
    private const string Live = "live";
    private const int BacklogCount = 3_000_000;
    private const int AheadMax = 4_000;    // the records that wait in a topic without a backlog
    private const int MemberCount = 5;
    private const int TurnMs = 1_500;
    private const int PatienceMs = MeasuredCluster.PatienceMs;

    private readonly byte[] _value = new byte[100];
    private long _acceptedCount;

    private Producer Producer => field ??= new(node.Client, new() { BatchSizeBytes = 16_384, LingerMs = 1 });

    /// <summary>Without that setting, the first member would work alone for five seconds.</summary>
    public static Task Run(IEnumerable<Product> products, FigureSheet sheet) => MeasuredCluster.Of(
        products.Select(static it => it.With("group.share.assignment.interval.ms=0")), 1, async nodes =>
        {
            var loads = new List<Load>();
            foreach (var node in nodes)
            {
                var figures = new ShareFigures(node);
                await node.Create(new NewTopic(Backlog, 2, 1), new NewTopic(Live, 2, 1));
                await node.Clients.Do(figures.Fill);
                loads.Add(figures.LoadOf("a shared record without a backlog", Live));
                loads.Add(figures.LoadOf("a shared record of a large backlog", Backlog));
            }
            await Turns.Measure(sheet, loads);
        });

    public void OnProduced(long token, in ProduceResult result) =>
        Invariant.Assert(result.Error == ErrorCode.None);

    private Load LoadOf(string name, string topic) =>
        new($"Processor time for {name}", node, () => node.Clients.Run(() => Turn(topic)))
        {
            Unit = ("ns", 0.001),
        };

    private async EngineTask Fill()
    {
        await Producer.Prepare(Live, node.Shard.Now.PlusMs(PatienceMs));
        await Producer.Prepare(Backlog, node.Shard.Now.PlusMs(PatienceMs));
        for (var written = 0; written < BacklogCount; written += AheadMax)
        {
            await Write(Backlog, AheadMax);
        }
    }

    private async EngineTask Write(string topic, int count)
    {
        for (var i = 0; i < count; i++)
        {
            Producer.Send(new ProducerRecord(topic, null, _value) { Partition = i % 2 }, this, 0);
        }
        await Producer.Flush(Instant.Never);
    }

    private async EngineTask<long> Turn(string topic)
    {
        var (group, admin) = ($"shared-{Guid.NewGuid():N}", new Admin(node.Client));
        var starts = new SortedDictionary<TopicPartition, Offset>();
        foreach (var partition in new TopicPartition[] { new(topic, 0), new(topic, 1) })
        {
            var latest = await admin.ListOffset(partition, -1, IsolationLevel.ReadUncommitted, PatienceMs);
            starts.Add(partition, topic == Live ? latest.Offset : Offset.Zero);
        }
        Invariant.Assert((await admin.ShareGroups.AlterOffsets(group, starts, PatienceMs)).IsOk);
        _acceptedCount = 0;
        var end = node.Shard.Now.PlusMs(TurnMs);
        var members = Enumerable.Range(0, MemberCount).Select(_ => Consume(group, topic, end)).ToList();
        if (topic == Live)
        {
            await WriteAhead(end);
        }
        foreach (var member in members)
        {
            await member;
        }
        return _acceptedCount;
    }

    private async EngineTask WriteAhead(Instant end)
    {
        var writtenCount = 0L;
        while (node.Shard.Now < end)
        {
            if (writtenCount - _acceptedCount > AheadMax / 2)
            {
                await node.Shard.Delay(1);
                continue;
            }
            await Write(Live, AheadMax / 2);
            writtenCount += AheadMax / 2;
        }
    }

    private async EngineTask Consume(string group, string topic, Instant end)
    {
        var cluster = node.Connect();
        var consumer = new ShareConsumer(cluster, new() { GroupId = group });
        consumer.Subscribe([topic]);
        while (_acceptedCount == 0 || (node.Shard.Now < end && _acceptedCount < BacklogCount))
        {
            var poll = await consumer.Poll(waitMs: 100);
            _acceptedCount += poll.Records.Count;
        }
        Invariant.Assert((await consumer.Commit(PatienceMs)).IsOk);
        await consumer.Close();
        cluster.Close();
    }
}
