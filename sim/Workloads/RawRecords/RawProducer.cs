using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Sends bursts of Produce requests without waiting for responses. A burst mixes versions, values of acks,
/// batches with and without a sequence, retries, gaps and old epochs.
/// </summary>
internal sealed class RawProducer(RawTopic topic)
{
    private const int BurstMax = 8;

    private List<RawSequence> _sequences = [];
    private bool _hasId;

    public async EngineTask SendBurst()
    {
        var first = topic.Any(topic.Logs);
        var broker = topic.BrokerFor(first);
        if (!_hasId || topic.Random.Chance(1, 30))
        {
            await TakeId(broker);
        }
        var own = _sequences[first.Partition.Partition];
        List<RawBatch> order = [];
        List<EngineTask> sending = [];
        for (var left = topic.Random.Between(1, BurstMax); left > 0; left--)
        {
            var parts = _sequences
                .Where(one => one == own
                    || topic.Random.Chance(1, topic.Leadership(broker, one.Log) is null ? 20 : 2))
                .Select(one => new Attempt(one, one.Next(), topic.Leadership(broker, one.Log)))
                .ToList();
            order.Add(parts.Find(part => part.Sequence == own)!.Batch);
            sending.Add(Send(broker, parts));
        }
        foreach (var request in sending)
        {
            await request;
        }
        ClaimOrder(first, order.FindAll(static batch => batch is { Options.ProducerId: < 0, Chances: > 0 }));
        _sequences.ForEach(static sequence => sequence.Recover());
    }

    private static void ClaimOrder(RawLog log, List<RawBatch> sent) => log.Claim(
        () => sent.Select(batch => log.Find(batch)?.Offset).OfType<long>().ToList() is var offsets
            && offsets.SequenceEqual(offsets.Order()),
        $"one connection sent {string.Join(", ", sent)} in this order");

    private async EngineTask TakeId(NodeId broker)
    {
        var response = await topic.Send<InitProducerIdResponse>(
            broker, new InitProducerIdRequest { TransactionalId = null },
            topic.Version(ApiKey.InitProducerId));
        _hasId = response is { ErrorCode: ErrorCode.None };
        _sequences =
            [.. topic.Logs.Select(log => new RawSequence(topic, log, _hasId ? response!.ProducerId : -1))];
    }

    private async EngineTask Send(NodeId broker, List<Attempt> parts)
    {
        var data = parts.ConvertAll(static part => new ProduceRequestPartitionProduceData
        {
            Index = part.Sequence.Log.Partition.Partition,
            Records = RecordData.Copied(part.Batch.Bytes),
        });
        var request = new ProduceRequest
        {
            Acks = topic.Any<short>([-1, -1, -1, -1, -1, 1, 1, 0]),
            TimeoutMs = topic.Random.Below(RawTopic.TimeoutMs / 2),
            TopicData = [new() { Name = topic.Name, TopicId = topic.Id, PartitionData = data }],
        };
        parts.ForEach(static part => part.Batch.Chances++);
        var version = topic.Version(ApiKey.Produce, parts.Max(static part => part.Batch.VersionMin));
        var response = await topic.Send<ProduceResponse>(broker, request, version);
        foreach (var (part, reply) in parts.Zip(response?.Responses.Single().PartitionResponses ?? []))
        {
            if (!IsPossible(broker, part, reply.ErrorCode, request.Acks, version))
            {
                topic.Fail($"{part.Sequence.Log.Partition}: broker {broker} answers {reply.ErrorCode} to "
                    + $"{part.Batch} with acks={request.Acks} in version {version}");
            }
            Note(part, reply, request.Acks);
        }
    }

    private bool IsPossible(NodeId broker, Attempt part, ErrorCode error, short acks, short version)
    {
        var (sequence, batch, leadership) = part;
        var leads = topic.StillLeads(broker, sequence.Log, leadership);
        return error switch
        {
            ErrorCode.None or ErrorCode.CorruptMessage or ErrorCode.InvalidRecord => error == batch.Refusal,
            ErrorCode.OutOfOrderSequenceNumber => batch.Options.ProducerId >= 0
                && !(leads && part.IsInOrder && sequence.IsRecent(batch) && topic.RemembersProducers),
            ErrorCode.InvalidProducerEpoch => sequence.IsOfOldEpoch(batch),
            ErrorCode.NotEnoughReplicas or ErrorCode.NotEnoughReplicasAfterAppend => acks == -1,
            ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId => !leads,
            ErrorCode.KafkaStorageError => version >= 4,
            _ => error is ErrorCode.NotLeaderOrFollower or ErrorCode.RequestTimedOut
                or ErrorCode.InvalidTimestamp,
        };
    }

    private static void Note(Attempt part, ProduceResponsePartitionProduceResponse reply, short acks)
    {
        var (log, batch, offset) = (part.Sequence.Log, part.Batch, reply.BaseOffset);
        if (reply.ErrorCode == ErrorCode.None && acks == -1)
        {
            batch.IsCommitted = true;
            log.CommittedEnd = Math.Max(log.CommittedEnd, offset + batch.Count);
            log.Claim(
                () => Enumerable.Range(0, batch.Count).All(
                    i => log.Records.GetValueOrDefault(offset + i)?.Batch == batch.Number),
                $"{batch} was acknowledged at offset {offset}");
            log.Claim(
                () => reply.LogAppendTimeMs == -1 || reply.LogAppendTimeMs == Enumerable.Range(0, batch.Count)
                    .Max(i => log.Records.GetValueOrDefault(offset + i)?.TimestampMs),
                $"{batch} was acknowledged with the timestamp {reply.LogAppendTimeMs}");
        }
        else if (reply.ErrorCode is ErrorCode.OutOfOrderSequenceNumber or ErrorCode.InvalidProducerEpoch
            or ErrorCode.NotEnoughReplicas or ErrorCode.InvalidTimestamp)
        {
            batch.Chances--;
        }
    }

    /// <summary>A batch in a request, with what was known when the request was sent.</summary>
    private sealed record Attempt(RawSequence Sequence, RawBatch Batch, RawLeadership? Leadership)
    {
        public bool IsInOrder { get; } = Batch.IsCommitted || Batch.Previous is { IsCommitted: true };
    }
}
