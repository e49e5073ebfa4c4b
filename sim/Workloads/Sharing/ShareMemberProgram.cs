using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim.Oracles;
using Testbed.Sim.Plans;
using Testbed.Wire;

namespace Testbed.Sim.Workloads;

/// <summary>Runs one <see cref="ShareConsumer"/> after another, each with other options.</summary>
internal sealed class ShareMemberProgram(ShareClient client, ShareMemberPlan plan, ShareOracles oracles)
{
    private const int PoisonOneIn = 23;
    private readonly Prng _random = client.Random;

    public async EngineTask Run()
    {
        while (client.IsWorkTime)
        {
            if (!client.IsBreak)
            {
                await Live();
            }

            await client.Pause();
        }

        var last = new ShareConsumer(client.Cluster, Options());
        last.Subscribe([plan.Topic, SharePlan.Errands]);
        while (!oracles.IsDrained)
        {
            var records = Check(await last.Poll(ShareClient.TimeoutMs)).Records;
            foreach (var record in records.Where(_ => Rejects()))
            {
                last.Acknowledge(record, AcknowledgeType.Reject);
            }
        }

        await last.Close();
    }

    private async EngineTask Live()
    {
        var options = Options() with
        {
            IsExplicit = _random.Chance(3, 4),
            IsRecordLimitStrict = _random.Chance(1, 2),
            PollRecordsMax = 1 + _random.Below(plan.RecordsMax),
            PollIntervalMaxMs = client.OneOf(1_000, 300_000),
            FetchBytesMin = client.OneOf(1, 1, 1, 500),
            FetchBytesMax = client.OneOf(1, 400, 1 << 20, 1 << 20),
        };
        var consumer = new ShareConsumer(client.Cluster, options);
        var kept = new List<ShareRecord>();
        consumer.Subscribe([plan.Topic, client.AnyTopic()]);
        while (client.IsWorkTime && !client.IsBreak && !client.Slips(3))
        {
            if (client.Slips())
            {
                consumer.Subscribe([client.AnyTopic(), client.AnyTopic()]);
            }

            kept.AddRange(Check(await consumer.Poll(_random.Between(1, 300))).Records);
            if (_random.Chance(1, 2))
            {
                await client.Pause();
            }

            kept.RemoveAll(it => !options.IsExplicit || Settle(consumer, it));
            if (_random.Chance(1, 4))
            {
                await consumer.Commit(ShareClient.TimeoutMs);
            }
        }

        await consumer.Close(ShareClient.TimeoutMs);
    }

    private ShareOptions Options() => new()
    {
        GroupId = plan.Group,
        FetchWaitMs = (int)_random.Between(100, 400),
        RequestTimeoutMs = ClientPrograms.RequestTimeoutMs,
        OnAcknowledged = OnAcknowledged,
    };

    /// <summary>Returns false if the member keeps the record. Some records fail at every delivery.</summary>
    private bool Settle(ShareConsumer consumer, ShareRecord record)
    {
        var type = record.Record.Offset.Value % PoisonOneIn == 1 ? AcknowledgeType.Release
            : Rejects() ? AcknowledgeType.Reject
            : _random.Chance(3, 4) ? AcknowledgeType.Accept
            : client.OneOf(AcknowledgeType.Release, AcknowledgeType.Reject, AcknowledgeType.Renew);
        return !client.Slips() && consumer.Acknowledge(record, type) && type != AcknowledgeType.Renew;
    }

    private bool Rejects() => plan.RejectsOften && _random.Chance(1, 2);

    private SharePoll Check(SharePoll poll)
    {
        if (poll.Records.Any(static it => it.DeliveryCount > 1))
        {
            client.Context.Shard.Trace.Mark("client.share-record-redelivered");
        }

        if (poll.Error
            is not (ErrorCode.None or ErrorCode.GroupMaxSizeReached or ErrorCode.UnsupportedVersion))
        {
            oracles.Fail(client.Context.Node, SharePromises.Response, $"a poll failed: {poll}");
        }

        return poll;
    }

    private void OnAcknowledged(AcknowledgeResult result)
    {
        if (result.Error == ErrorCode.None
            && result.Ranges.Any(static it => it.Type == AcknowledgeType.Renew))
        {
            client.Context.Shard.Trace.Mark("client.share-lock-renewed");
        }
    }
}
