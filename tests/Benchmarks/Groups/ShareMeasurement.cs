using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Tests.Benchmarks;

/// <summary>
/// Measures a node's processor time per acknowledged record. In each round, a new share group of five members
/// accepts all records of two partitions. Set group.share.assignment.interval.ms=0; otherwise the first
/// member works alone for five seconds.
/// </summary>
internal sealed class ShareMeasurement(Func<ClusterClient> connect) : IProduceListener
{
    private const int RecordCount = 3_000_000;
    private const int MemberCount = 5;
    private const int PatienceMs = 120_000;

    private readonly string _topic = $"measured-shares-{Guid.NewGuid():N}";
    private readonly ClusterClient _cluster = connect();
    private long _acceptedCount;

    public static Task Run(NetworkAddress address, Process node, FigureSink report) =>
        BrokerMeasurement.OnShard(async connect =>
        {
            var (measurement, cost) = (new ShareMeasurement(() => connect(address)), new WarmCost([node]));
            await measurement.Fill();
            for (var round = 1; cost.BeginRound(); round++)
            {
                cost.EndRound(await measurement.Drain(round));
            }
            report("Processor time for a record of a share group", $"{cost.Us * 1e3:N0} ns{cost.Remark}");
            var deleted = await new Admin(connect(address)).DeleteTopics([measurement._topic], PatienceMs);
            Invariant.Assert(deleted.IsOk);
        });

    public void OnProduced(long token, in ProduceResult result) =>
        Invariant.Assert(result.Error == ErrorCode.None);

    private async EngineTask Fill()
    {
        Invariant.Assert((await new Admin(_cluster).CreateTopics([new(_topic, 2, 1)], PatienceMs)).IsOk);
        var (producer, value) = (new Producer(_cluster, new() { BatchSizeBytes = 16_384 }), new byte[100]);
        await producer.Prepare(_topic, _cluster.Shard.Now.PlusMs(PatienceMs));
        for (var i = 0; i < RecordCount; i++)
        {
            if (!producer.HasRoom)
            {
                await producer.WaitForRoom(Instant.Never);
            }
            producer.Send(new ProducerRecord(_topic, null, value) { Partition = i % 2 }, this, 0);
        }
        await producer.Flush(Instant.Never);
    }

    private async EngineTask<long> Drain(int round)
    {
        var group = $"{_topic}-{round}";
        var starts = new SortedDictionary<TopicPartition, Offset>
        {
            [new(_topic, 0)] = Offset.Zero,
            [new(_topic, 1)] = Offset.Zero,
        };
        var altered = await new Admin(_cluster).ShareGroups.AlterOffsets(group, starts, PatienceMs);
        Invariant.Assert(altered.IsOk);
        _acceptedCount = 0;
        foreach (var member in Enumerable.Range(0, MemberCount).Select(_ => Consume(group)).ToList())
        {
            await member;
        }
        return _acceptedCount;
    }

    private async EngineTask Consume(string group)
    {
        var cluster = connect();
        var consumer = new ShareConsumer(cluster, new() { GroupId = group });
        consumer.Subscribe([_topic]);
        while (_acceptedCount < RecordCount)
        {
            var poll = await consumer.Poll(waitMs: 100);
            _acceptedCount += poll.Records.Count;
        }
        Invariant.Assert((await consumer.Commit(PatienceMs)).IsOk);
        await consumer.Close();
        cluster.Close();
    }
}
