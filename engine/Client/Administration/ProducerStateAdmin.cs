using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>Describes the producers of partitions, and aborts hanging transactions (KIP-664).</summary>
internal sealed class ProducerStateAdmin(ClusterClient cluster)
{
    /// <summary>Asks the partition's leader, and follows a leader change.</summary>
    public EngineTask<AdminResult<IReadOnlyList<ActiveProducer>>> Describe(
        TopicPartition partition, long timeoutMs) =>
        AskLeader(partition, timeoutMs, async (leader, deadline) =>
        {
            var described = await Describe(leader, [partition], cluster.LeftMs(deadline));
            return described.Value is [{ Error: not ErrorCode.None } refused]
                ? AdminResult<IReadOnlyList<ActiveProducer>>.Refused(refused.Error, refused.Message)
                : described.With(static all => all[0].Producers);
        });

    /// <summary>Asks one broker once. The result has one entry per partition, in the given order.</summary>
    public async EngineTask<AdminResult<IReadOnlyList<PartitionProducers>>> Describe(
        NodeId broker, IReadOnlyList<TopicPartition> partitions, long timeoutMs)
    {
        var deadline = cluster.Shard.Now.PlusMs(timeoutMs);
        if (await cluster.FindBrokers(deadline) && !cluster.Metadata.TryAddress(broker, out _))
        {
            return AdminResult<IReadOnlyList<PartitionProducers>>.Failed(ErrorCode.BrokerNotAvailable);
        }
        var request = new DescribeProducersRequest
        {
            Topics = [.. partitions.GroupBy(one => one.Topic).Select(topic =>
                new DescribeProducersRequestTopicRequest
                {
                    Name = topic.Key,
                    PartitionIndexes = [.. topic.Select(one => one.Partition)],
                })],
        };
        var outcome = await cluster.Send<DescribeProducersResponse>(
            broker, request, new RequestOptions(cluster.LeftMs(deadline)));
        return outcome.TryResponse(out var response)
            ? AdminResult<IReadOnlyList<PartitionProducers>>.Ok(
                [.. partitions.Select(one => Read(response, one))])
            : AdminResult<IReadOnlyList<PartitionProducers>>.NoResponse(outcome);
    }

    /// <summary>
    /// Writes an abort marker. Does not retry after a lost response, because a second marker could abort the
    /// producer's next transaction.
    /// </summary>
    public EngineTask<AdminResult<ActiveProducer>> Abort(ActiveProducer producer, long timeoutMs)
    {
        var (topic, index) = producer.Partition;
        var marker = new WriteTxnMarkersRequestWritableTxnMarker
        {
            ProducerId = producer.Identity.Id.Value,
            ProducerEpoch = producer.Identity.Epoch,
            TransactionResult = false,
            Topics = [new() { Name = topic, PartitionIndexes = [index] }],
            CoordinatorEpoch = int.Max(0, producer.CoordinatorEpoch),
        };
        var request = new WriteTxnMarkersRequest { Markers = [marker] };
        return AskLeader(producer.Partition, timeoutMs, async (leader, deadline) =>
        {
            var outcome = await cluster.Send<WriteTxnMarkersResponse>(
                leader, request, new RequestOptions(cluster.LeftMs(deadline)));
            if (!outcome.TryResponse(out var response))
            {
                return AdminResult<ActiveProducer>.NoResponse(outcome);
            }
            var error = response.Markers is [{ Topics: [{ Partitions: [var only] }] }]
                ? only.ErrorCode
                : ErrorCode.UnknownServerError;
            return error == ErrorCode.None
                ? AdminResult<ActiveProducer>.Ok(producer)
                : AdminResult<ActiveProducer>.Refused(error);
        });
    }

    private static PartitionProducers Read(DescribeProducersResponse response, TopicPartition partition)
    {
        var found = response.Topics.Find(one => one.Name == partition.Topic)
            ?.Partitions.Find(one => one.PartitionIndex == partition.Partition);
        if (found is null)
        {
            return new PartitionProducers(partition, ErrorCode.UnknownServerError, null, []);
        }
        var producers = found.ActiveProducers.OrderBy(one => one.ProducerId).Select(one =>
            new ActiveProducer(partition, new(new ProducerId(one.ProducerId), (short)one.ProducerEpoch))
            {
                LastSequence = one.LastSequence,
                LastTimestampMs = one.LastTimestamp,
                CoordinatorEpoch = one.CoordinatorEpoch,
                TransactionStart = new Offset(one.CurrentTxnStartOffset),
            });
        return new PartitionProducers(partition, found.ErrorCode, found.ErrorMessage, [.. producers]);
    }

    /// <summary>Runs a request at the leader, and again if that broker is no longer the leader.</summary>
    private async EngineTask<AdminResult<T>> AskLeader<T>(
        TopicPartition partition, long timeoutMs, Func<NodeId, Instant, EngineTask<AdminResult<T>>> ask)
        where T : class
    {
        var deadline = cluster.Shard.Now.PlusMs(timeoutMs);
        var backoff = cluster.NewBackoff("client.transaction-retry");
        while (true)
        {
            var leader = await cluster.FindLeader(partition, deadline, mayCreate: false);
            if (!leader.IsFound)
            {
                return AdminResult<T>.Failed(leader.Error);
            }
            var result = await ask(leader.Leader.Node, deadline);
            if (result.Error != ErrorCode.NotLeaderOrFollower
                || !await cluster.PauseToRetry(result.Error, backoff, deadline))
            {
                return result;
            }
            cluster.MarkStale(partition.Topic);
        }
    }
}
