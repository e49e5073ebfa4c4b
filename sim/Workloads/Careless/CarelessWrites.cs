using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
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
    private readonly HashSet<(ProducerId, Uuid, int)> _written = [];

    /// <summary>The last epoch in which the producer has sent an EndTxn that keeps the epoch.</summary>
    public ProducerStamp EndedWithoutBump { get; set; } = ProducerStamp.None;

    private TransactionEntry? Committed =>
        client.Context.Expected.Oracles.Transactions.Entries.GetValueOrDefault(id);

    public bool HasWritten(ProducerId producer, TopicPartition at) =>
        _written.Contains((producer, client.Topics.IdOf(at.Topic), at.Partition));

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
        var error = outcome.Response?.Responses[0].PartitionResponses[0].ErrorCode;
        client.Require("T1", at, error != ErrorCode.None, $"accepts a gap in the sequence of {producer}");
    }

    /// <summary>
    /// Sends a batch before the partition is added, and a later batch afterwards. With transaction version 1,
    /// only a leader that remembers the refused batch can refuse the later one. A fenced epoch may
    /// write in between.
    /// </summary>
    public async EngineTask OvertakeRefused(
        ProducerStamp producer, TopicPartition at, Func<EngineTask<ErrorCode?>> addPartition)
    {
        var before = ProcessOfLeader(at);
        var refusal = await Send(producer, isVersion2: false, [at]);
        if (refusal is not (ErrorCode.InvalidTxnState or ErrorCode.TransactionAbortable))
        {
            return;
        }
        var options = new RequestOptions(TimeoutMs, 11, 11);
        if (producer.Epoch > 0 && client.Random.Chance(1, 2))
        {
            var fenced = producer with { Epoch = (short)(producer.Epoch - 1) };
            await client.Context.Cluster.Send<ProduceResponse>(
                LeaderOf(at), RequestFor(fenced, [at], 0), options);
        }
        await addPartition();
        var request = RequestFor(producer, [at], skipped: 100);
        var outcome = await client.Context.Cluster.Send<ProduceResponse>(LeaderOf(at), request, options);
        var error = outcome.Response?.Responses[0].PartitionResponses[0].ErrorCode;
        if (error == ErrorCode.OutOfOrderSequenceNumber)
        {
            client.Context.Shard.Trace.Mark("client.overtaking-batch-refused");
        }
        else if (before == ProcessOfLeader(at))
        {
            client.Require("T1", at, error != ErrorCode.None, $"lets a batch of {producer} overtake another");
        }
    }

    public async EngineTask<ErrorCode?> CommitOffsets(ProducerStamp producer, bool isVersion2)
    {
        var version = isVersion2 ? client.Version(5, 6) : client.Version(0, 4);
        var member = version < 3 || client.Random.Chance(1, 2) ? CarelessIdentity.None : client.AnyMember();
        var owned = member.Owned.FindAll(_ => client.Random.Chance(2, 3));
        var request = new TxnOffsetCommitRequest
        {
            TransactionalId = id,
            GroupId = client.Plan.Group,
            ProducerId = producer.Id.Value,
            ProducerEpoch = producer.Epoch,
            MemberId = member.Id,
            GroupInstanceId = member.Instance,
            GenerationIdOrMemberEpoch = member.Epoch,
            Topics = (owned is [] ? client.Topics.Partitions() : owned).ConvertAll(OffsetFor),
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
        var results = (client.Slips() ? null : outcome.Response)?.Responses
            .SelectMany(static topic => topic.PartitionResponses).ToList();
        var errors = results?.ConvertAll(static one => one.ErrorCode);
        foreach (var (partition, error) in led.Zip(errors ?? []))
        {
            Judge(before, producer, isVersion2, partition, error);
            if (error == ErrorCode.None)
            {
                _sequences[(producer, partition)] = _sequences.GetValueOrDefault((producer, partition)) + 1;
                _written.Add((producer.Id, client.Topics.IdOf(partition.Topic), partition.Partition));
            }
        }
        if (results is [{ ErrorCode: ErrorCode.None } stored, ..] && led[0].Topic == CarelessTopics.Lasting
            && client.Context.Expected.ExcuseForTransactions == Excuse.None && client.Random.Chance(1, 4))
        {
            var sequence = _sequences[(producer, led[0])] - 1;
            var batch = new AcknowledgedBatch(leader, led[0], producer, sequence, new(stored.BaseOffset));
            await new OpenTransactionProbes(client, id, batch)
                .Run(bumpsEpoch: isVersion2 && producer != EndedWithoutBump);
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
        var words = $"refuses a write with {error}, although producer {producer} owns '{id}'";
        client.Require(TransactionalIdModel.Contract, at, !(isOwner && isWrong), words);
    }

    /// <summary>Changes when the leader changes or restarts, or when the topic is created again.</summary>
    private (Uuid?, LeaderEpoch?, long?) ProcessOfLeader(TopicPartition at)
    {
        var topic = client.Topics.Image.Topic(at.Topic);
        var leader = client.Topics.Image.Broker(LeaderOf(at));
        return (topic?.Id, topic?.Partitions[at.Partition].LeaderEpoch, leader?.Epoch);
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
