using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// Handles Produce responses: completes, retries or splits each batch, and applies leader hints. Wakes the
/// sender when a retry backoff ends.
/// </summary>
internal sealed class ProduceSettler : IDeadlineSink<ProducerPartition>
{
    private readonly ClusterClient _cluster;
    private readonly ProducerOptions _options;
    private readonly IBatchOwner _owner;
    private readonly ProduceSender _sender;
    private readonly DeadlineQueue<ProducerPartition> _pauses;

    public ProduceSettler(
        ClusterClient cluster, ProducerOptions options, IBatchOwner owner, ProduceSender sender)
    {
        _cluster = cluster;
        _options = options;
        _owner = owner;
        _sender = sender;
        _pauses = new DeadlineQueue<ProducerPartition>(cluster.Shard, this);
    }

    /// <summary>True if the producer is closed, so that batches fail instead of being retried.</summary>
    public bool IsClosed { get; set; }

    /// <summary>Builds the result for the first record of a failed batch.</summary>
    public static ProduceResult Failure(ProducerBatch batch, ProduceStatus status, ErrorCode error) =>
        new(status, batch.Partition.Id)
        {
            Error = error,
            MayBeStored = batch.MayBeStored,
            Identity = batch.Identity,
            Sequence = batch.BaseSequence,
        };

    public void Settle(ProduceCall call)
    {
        var outcome = call.Outcome;
        for (var i = 0; i < call.Parts.Count; i++)
        {
            var batch = call.Parts[i].Batch;
            batch.MayBeStored |= outcome.WasSent && !outcome.HasResponse;
            var reply = outcome.TryResponse(out var response)
                ? call.ResponseFor(i, response) ?? NoResponse(ErrorCode.UnknownServerError)
                : NoResponse(outcome.Error);
            batch.MayBeStored |= response is not null && ProduceVerdicts.MayBeStored(reply.ErrorCode);
            LearnLeader(batch.Partition.Id, reply, response);
            Settle(batch, reply);
            SettleLost(batch.Partition);
        }
    }

    /// <summary>Fails all batches of the partition that are not in flight.</summary>
    public void FailAllWaiting(ProducerPartition partition, ProduceStatus status, ErrorCode error)
    {
        var batches = new List<ProducerBatch>();
        partition.TakeAllWaiting(batches);
        foreach (var batch in batches)
        {
            _owner.OnSettled(batch, Failure(batch, status, error));
        }
    }

    /// <summary>Runs when the retry backoff of a partition ends.</summary>
    void IDeadlineSink<ProducerPartition>.OnDeadline(ProducerPartition row) => _sender.PostTurn();

    /// <summary>
    /// Builds a substitute for a missing partition response. With acks=0, successful requests need one too.
    /// </summary>
    private static ProduceResponsePartitionProduceResponse NoResponse(ErrorCode error) =>
        new() { ErrorCode = error, BaseOffset = Offset.None.Value };

    private void Settle(ProducerBatch batch, ProduceResponsePartitionProduceResponse reply)
    {
        var partition = batch.Partition;
        batch.LastError = reply.ErrorCode;
        switch (VerdictOf(batch, reply.ErrorCode))
        {
            case ProduceVerdict.Stored:
                partition.OnStored(batch, _cluster.Shard.Now);
                _owner.OnSettled(batch, Success(batch, reply));
                break;
            case ProduceVerdict.Retry or ProduceVerdict.Split or ProduceVerdict.OutOfSequence when IsClosed:
                partition.OnRefused(batch, isPermanent: false);
                _owner.OnSettled(batch, Failure(batch, ProduceStatus.Closed, reply.ErrorCode));
                break;
            case ProduceVerdict.Retry when batch.RetryCount >= _options.RetriesMax:
                partition.OnRefused(batch, isPermanent: false);
                _owner.OnSettled(batch, Refusal(batch, reply));
                break;
            case ProduceVerdict.Retry:
                batch.RetryCount++;
                partition.OnRetry(batch, _cluster.Shard.Now);
                Pause(partition);
                break;
            case ProduceVerdict.Split:
                _cluster.Shard.Trace.Mark("client.producer-split");
                _owner.OnSplit(partition.Split(batch));
                break;
            case ProduceVerdict.OutOfSequence:
                _cluster.Shard.Trace.Mark("client.producer-out-of-sequence");
                partition.OnOutOfSequence(batch, _cluster.Shard.Now);
                Pause(partition);
                break;
            case ProduceVerdict.Fenced:
                partition.OnFenced(batch);
                _owner.OnSettled(batch, Refusal(batch, reply));
                break;
            default:
                partition.OnRefused(
                    batch, !batch.MayBeStored || ProduceVerdicts.IsAboutRecords(reply.ErrorCode));
                _owner.OnSettled(batch, Refusal(batch, reply));
                break;
        }
    }

    /// <summary>A transactional producer cannot repair a sequence gap, which takes a new epoch.</summary>
    private ProduceVerdict VerdictOf(ProducerBatch batch, ErrorCode error)
    {
        if (_options.IsolatesInvalidRecords && batch is { CanSplit: true, MayBeStored: false }
            && error is ErrorCode.InvalidRecord or ErrorCode.InvalidTimestamp)
        {
            return ProduceVerdict.Split;
        }
        var verdict = ProduceVerdicts.Of(error, _options.IsIdempotent, batch.CanSplit);
        var isGap = verdict == ProduceVerdict.OutOfSequence && batch.Partition.IsOldestSent(batch);
        return isGap && _options.TransactionalId is not null ? ProduceVerdict.Refused : verdict;
    }

    private void SettleLost(ProducerPartition partition)
    {
        while (partition.TryTakeLost(out var lost))
        {
            _cluster.Shard.Trace.Mark("client.producer-gave-up-behind-gap");
            _owner.OnSettled(lost, Failure(lost, ProduceStatus.Refused, ErrorCode.OutOfOrderSequenceNumber));
        }
    }

    /// <summary>
    /// Wakes the sender after the backoff. Later batches need this even if the failed batch is not retried.
    /// </summary>
    private void Pause(ProducerPartition partition) => _pauses.Add(partition.RetryAt, partition);

    private void LearnLeader(
        TopicPartition partition, ProduceResponsePartitionProduceResponse reply, ProduceResponse? response)
    {
        if (!ProduceVerdicts.IsAboutMetadata(reply.ErrorCode))
        {
            return;
        }
        var leader = reply.CurrentLeader;
        var endpoint = response?.NodeEndpoints.Find(other => other.NodeId == leader.LeaderId);
        NetworkAddress? address = endpoint is null ? null : new NetworkAddress(endpoint.Host, endpoint.Port);
        if (!_cluster.TryLearnLeader(
            partition, new NodeId(leader.LeaderId), new LeaderEpoch(leader.LeaderEpoch), address))
        {
            _cluster.MarkStale(partition.Topic);
        }
    }

    private static ProduceResult Refusal(
        ProducerBatch batch, ProduceResponsePartitionProduceResponse reply) =>
        Failure(batch, ProduceStatus.Refused, reply.ErrorCode) with { Message = reply.ErrorMessage };

    private static ProduceResult Success(
        ProducerBatch batch, ProduceResponsePartitionProduceResponse reply) =>
        new(ProduceStatus.Stored, batch.Partition.Id)
        {
            Offset = new Offset(reply.BaseOffset),
            LogAppendTimeMs = reply.LogAppendTimeMs,
            Identity = batch.Identity,
            Sequence = batch.BaseSequence,
        };
}

/// <summary>Notified by <see cref="ProduceSettler"/> when a batch completes or is split.</summary>
internal interface IBatchOwner
{
    /// <summary>
    /// Called when a batch has completed. <paramref name="first"/> is the result of its first record.
    /// </summary>
    void OnSettled(ProducerBatch batch, in ProduceResult first);

    /// <summary>Called after a split, with the new batch that has the second half of the records.</summary>
    void OnSplit(ProducerBatch rest);
}
