using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Coordinators;
using Testbed.Node.Transactions;
using Testbed.Sim.Oracles;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Testbed.Wire.Records;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Writes records and offsets in a careless producer's transactions. Checks that a broker refuses a write
/// only for a reason. <see cref="TransactionSteps"/> checks the writes that brokers accept.
/// </summary>
internal sealed class CarelessWrites(CarelessClient client, CarelessLink link, string id)
{
    private const int TimeoutMs = 1_000;

    // The acknowledged batches in each epoch. Never enumerated.
    private readonly Dictionary<(ProducerStamp, TopicPartition), int> _sequences = [];

    private TransactionEntry? Committed =>
        client.Context.Expected.Oracles.Transactions.Entries.GetValueOrDefault(id);

    /// <summary>Sends a batch to each partition, all at once. Returns the first partition's error.</summary>
    public async EngineTask<ErrorCode?> Produce(
        ProducerStamp producer, bool isVersion2, List<TopicPartition> partitions)
    {
        var errors = new List<ErrorCode?>();
        var requests = partitions.GroupBy(LeaderOf).Select(led => Send(producer, isVersion2, [.. led]));
        foreach (var sent in requests.ToList())
        {
            errors.Add(await sent);
        }
        return errors[0];
    }

    /// <summary>
    /// Sends a batch whose predecessors were lost. With transaction version 2, even a partition that does not
    /// know the producer must refuse it.
    /// </summary>
    public async EngineTask Overtake(ProducerStamp producer, TopicPartition at)
    {
        var request = RequestFor(producer, [at], skipped: 100);
        var outcome = await link.Send<ProduceResponse>(() => LeaderOf(at), request, client.Version(12, 13));
        if (outcome.Response?.Responses[0].PartitionResponses[0].ErrorCode == ErrorCode.None
            && !client.Context.Expected.IsDamaged)
        {
            client.Context.Check(
                new BrokenPromise("T1", $"{at} accepts a gap in the sequence of {producer}"));
        }
    }

    public async EngineTask<ErrorCode?> CommitOffsets(ProducerStamp producer, bool isVersion2)
    {
        var version = isVersion2 ? client.Version(5, 6) : client.Version(0, 4);
        var member = version < 3 || client.Random.Chance(1, 2) ? CarelessIdentity.None : client.AnyMember();
        var request = new TxnOffsetCommitRequest
        {
            TransactionalId = id,
            GroupId = client.Plan.Group,
            ProducerId = producer.Id.Value,
            ProducerEpoch = producer.Epoch,
            MemberId = member.Id,
            GroupInstanceId = member.Instance,
            GenerationIdOrMemberEpoch = member.Epoch,
            Topics = client.Topics.Partitions().ConvertAll(OffsetFor),
        };
        var before = Committed;
        var error = ErrorOf(await client.Groups.Ask<TxnOffsetCommitResponse>(request, version, ErrorOf));
        var count = client.Topics.Image.Topic(GroupCoordinator.Topic)?.Partitions.Count ?? 1;
        var at =
            new TopicPartition(GroupCoordinator.Topic, GroupCoordinator.PartitionOf(request.GroupId, count));
        Judge(before, producer, isVersion2, at, error);
        return error;

        static ErrorCode? ErrorOf(TxnOffsetCommitResponse? told) =>
            OffsetCommits.GroupError(told?.Topics.Select(static topic => topic.Partitions[0].ErrorCode)
                ?? []);
    }

    private async EngineTask<ErrorCode?> Send(
        ProducerStamp producer, bool isVersion2, List<TopicPartition> led)
    {
        var request = RequestFor(producer, led, skipped: 0);
        var (before, version) = (Committed, isVersion2 ? client.Version(12, 13) : client.Version(3, 11));
        var leader = LeaderOf(led[0]);
        var outcome = await link.Send<ProduceResponse>(() => LeaderOf(led[0]), request, version);
        var errors = (client.Slips() ? null : outcome.Response)?.Responses
            .SelectMany(static topic => topic.PartitionResponses, static (_, one) => one.ErrorCode).ToList();
        foreach (var (partition, error) in led.Zip(errors ?? []))
        {
            Judge(before, producer, isVersion2, partition, error);
            var key = (producer, partition);
            _sequences[key] = _sequences.GetValueOrDefault(key) + (error == ErrorCode.None ? 1 : 0);
        }
        if (isVersion2 && errors is [ErrorCode.None, ..] && client.Random.Chance(1, 4))
        {
            await Describe(leader, producer, led[0]);
        }
        return errors?[0] is not ErrorCode.NotEnoughReplicas and var first ? first : null;
    }

    /// <summary>
    /// A coordinator commits its state before anybody acts on it, so the log shows each reason.
    /// </summary>
    private void Judge(
        TransactionEntry? before, ProducerStamp producer, bool adds, TopicPartition at, ErrorCode? error)
    {
        var isOwner = before?.Issued == producer && Committed?.Issued == producer;
        var isAdded = ReferenceEquals(before, Committed) && before?.Partitions.Contains(at) == true;
        var isWrong = error is ErrorCode.InvalidTxnState or ErrorCode.TransactionAbortable
            ? adds || isAdded
            : error is ErrorCode.InvalidProducerEpoch or ErrorCode.ProducerFenced
                or ErrorCode.InvalidProducerIdMapping;
        if (isOwner && isWrong && !client.Context.Expected.IsDamaged)
        {
            var words = $"producer {producer} owns '{id}', but its write to {at} gets {error}";
            client.Context.Check(new BrokenPromise(TransactionalIdModel.Contract, words));
        }
    }

    /// <summary>The broker that has acknowledged a batch must show its transaction as open.</summary>
    private async EngineTask Describe(NodeId broker, ProducerStamp producer, TopicPartition at)
    {
        var request = new DescribeProducersRequest
        {
            Topics = [new() { Name = at.Topic, PartitionIndexes = [at.Partition] }],
        };
        var outcome = await link.Send<DescribeProducersResponse>(() => broker, request, version: 0);
        var sequence = _sequences[(producer, at)] - 1;
        if (outcome.Response?.Topics[0].Partitions[0] is { ErrorCode: ErrorCode.None } told
            && at.Topic == CarelessTopics.Lasting && LeaderOf(at) == broker
            && !client.Context.Expected.IsDamaged
            && Committed is { Status: TransactionStatus.Ongoing } open && open.Producer == producer
            && !told.ActiveProducers.Exists(it => it.CurrentTxnStartOffset >= 0 && it.LastSequence == sequence
                && (it.ProducerId, it.ProducerEpoch) == (producer.Id.Value, producer.Epoch)))
        {
            client.Context.Check(
                new BrokenPromise("T2", $"{at} does not show the transaction of {producer}"));
        }
    }

    private NodeId LeaderOf(TopicPartition at) =>
        client.Topics.Image.Topic(at.Topic)?.Partitions[at.Partition].Leader ?? NodeId.None;

    private ProduceRequest RequestFor(ProducerStamp producer, List<TopicPartition> led, int skipped) => new()
    {
        TransactionalId = id,
        Acks = -1,
        TimeoutMs = TimeoutMs,
        TopicData = TopicLists.Group(led, (topic, indexes) => new ProduceRequestTopicProduceData
        {
            Name = topic,
            TopicId = client.Topics.IdOf(topic),
            PartitionData = indexes.ConvertAll(index => BatchFor(producer, new(topic, index), skipped)),
        }),
    };

    private ProduceRequestPartitionProduceData BatchFor(
        ProducerStamp producer, TopicPartition partition, int skipped)
    {
        var builder = new RecordBatchBuilder(client.Context.Shard.Buffers);
        builder.Begin(new RecordBatchOptions
        {
            ProducerId = producer.Id.Value,
            ProducerEpoch = producer.Epoch,
            BaseSequence = _sequences.GetValueOrDefault((producer, partition)) + skipped,
            IsTransactional = true,
        });
        byte[] key = [(byte)client.Random.Below(4)];
        builder.Append(client.Context.Shard.WallMs, key, key);
        var batch = builder.Build();
        var bytes = batch.Memory.ToArray();
        batch.Release();
        builder.Release();
        return new() { Index = partition.Partition, Records = RecordData.Copied(bytes) };
    }

    private TxnOffsetCommitRequestTopic OffsetFor(TopicPartition partition) => new()
    {
        Name = partition.Topic,
        TopicId = client.Topics.IdOf(partition.Topic),
        Partitions =
        [
            new()
            {
                PartitionIndex = partition.Partition,
                CommittedOffset = client.Offsets.AnyOffset(),
                CommittedLeaderEpoch = client.Random.Below(5) - 1,
                CommittedMetadata = client.Offsets.AnyMetadata(),
            },
        ],
    };
}
