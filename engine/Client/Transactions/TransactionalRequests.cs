using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// Sends the requests of one transactional id to the transaction coordinator and to group coordinators.
/// Every method retries retriable errors until its deadline.
/// </summary>
internal sealed class TransactionalRequests(ClusterClient cluster, TransactionalOptions options)
{
    private const short FeaturesVersionMin = 3;
    private const short BumpVersionMin = 3;            // KIP-360
    private const short ClientAddVersionMax = 3;       // later versions are for brokers
    private const short MemberVersionMin = 3;          // KIP-447
    private const short OldVersionMax = 4;             // of EndTxn and TxnOffsetCommit
    private const short Version2 = OldVersionMax + 1;

    // CONCURRENT_TRANSACTIONS is usual right after a commit, and lasts only until the markers are written.
    private const long FirstBackoffMs = 20;

    private readonly CoordinatorLink _coordinator =
        new(cluster, options.TransactionalId, CoordinatorLink.Transaction);
    private readonly Dictionary<string, CoordinatorLink> _groups = new(StringComparer.Ordinal);

    /// <summary>The transaction coordinator; None if it must be looked up.</summary>
    public NodeId Coordinator => _coordinator.Node;

    /// <summary>Reads the finalized features, which a connection learns only when it opens.</summary>
    public EngineTask<RetriedOutcome<ApiVersionsResponse>> ReadFeatures(Instant deadline)
    {
        var request = new ApiVersionsRequest
        {
            ClientSoftwareName = cluster.Options.Connections.SoftwareName,
            ClientSoftwareVersion = cluster.Options.Connections.SoftwareVersion,
        };
        var versions = (FeaturesVersionMin, short.MaxValue);
        return Ask<ApiVersionsResponse>(
            _coordinator, request, versions, static one => one.ErrorCode, deadline);
    }

    /// <summary>Gets a new epoch. With a current identity, fails if the producer is fenced.</summary>
    public EngineTask<RetriedOutcome<InitProducerIdResponse>> Init(ProducerIdentity current, Instant deadline)
    {
        var request = new InitProducerIdRequest
        {
            TransactionalId = options.TransactionalId,
            TransactionTimeoutMs = options.TransactionTimeoutMs,
            ProducerId = current.Id.Value,
            ProducerEpoch = current.Epoch,
        };
        return Ask<InitProducerIdResponse>(
            _coordinator, request, (BumpVersionMin, short.MaxValue), static one => one.ErrorCode, deadline);
    }

    /// <summary>Adds partitions to the transaction. Stops retrying when the transaction has failed.</summary>
    public EngineTask<RetriedOutcome<AddPartitionsToTxnResponse>> AddPartitions(
        ProducerTransaction transaction, IReadOnlyList<TopicPartition> partitions, Instant deadline)
    {
        var request = new AddPartitionsToTxnRequest
        {
            V3AndBelowTransactionalId = options.TransactionalId,
            V3AndBelowProducerId = transaction.Identity.Id.Value,
            V3AndBelowProducerEpoch = transaction.Identity.Epoch,
            V3AndBelowTopics = [.. partitions.GroupBy(one => one.Topic).Select(topic =>
                new AddPartitionsToTxnRequestTopic
                {
                    Name = topic.Key,
                    Partitions = [.. topic.Select(one => one.Partition)],
                })],
        };
        return Ask<AddPartitionsToTxnResponse>(
            _coordinator,
            request,
            (0, ClientAddVersionMax),
            response => Worst(partitions.Count, response.ResultsByTopicV3AndBelow
                .SelectMany(topic => topic.ResultsByPartition).Select(one => one.PartitionErrorCode)),
            deadline,
            () => transaction.HasFailed);
    }

    public EngineTask<RetriedOutcome<AddOffsetsToTxnResponse>> AddGroup(
        ProducerTransaction transaction, string groupId, Instant deadline)
    {
        var request = new AddOffsetsToTxnRequest
        {
            TransactionalId = options.TransactionalId,
            ProducerId = transaction.Identity.Id.Value,
            ProducerEpoch = transaction.Identity.Epoch,
            GroupId = groupId,
        };
        return Ask<AddOffsetsToTxnResponse>(
            _coordinator, request, (0, short.MaxValue), static one => one.ErrorCode, deadline);
    }

    public EngineTask<RetriedOutcome<TxnOffsetCommitResponse>> CommitOffsets(
        ProducerTransaction transaction,
        ConsumerGroupIdentity group,
        IReadOnlyList<KeyValuePair<TopicPartition, OffsetAndMetadata>> offsets,
        Instant deadline)
    {
        var request = new TxnOffsetCommitRequest
        {
            TransactionalId = options.TransactionalId,
            GroupId = group.GroupId,
            ProducerId = transaction.Identity.Id.Value,
            ProducerEpoch = transaction.Identity.Epoch,
            GenerationIdOrMemberEpoch = group.Generation,
            MemberId = group.MemberId,
            GroupInstanceId = group.InstanceId,
            Topics = [.. offsets.GroupBy(one => one.Key.Topic).Select(topic =>
                new TxnOffsetCommitRequestTopic { Name = topic.Key, Partitions = [.. topic.Select(Row)] })],
        };
        if (!_groups.TryGetValue(group.GroupId, out var link))
        {
            link = new CoordinatorLink(cluster, group.GroupId);
            _groups.Add(group.GroupId, link);
        }
        return Ask<TxnOffsetCommitResponse>(
            link,
            request,
            transaction.IsVersion2 ? (Version2, Version2) : (MemberVersionMin, OldVersionMax),
            response => Worst(offsets.Count, response.Topics
                .SelectMany(topic => topic.Partitions).Select(one => one.ErrorCode)),
            deadline);
    }

    public EngineTask<RetriedOutcome<EndTxnResponse>> End(
        ProducerTransaction transaction, bool isCommit, Instant deadline)
    {
        var request = new EndTxnRequest
        {
            TransactionalId = options.TransactionalId,
            ProducerId = transaction.Identity.Id.Value,
            ProducerEpoch = transaction.Identity.Epoch,
            Committed = isCommit,
        };
        var versions = transaction.IsVersion2 ? (Version2, Version2) : ((short)0, OldVersionMax);
        return Ask<EndTxnResponse>(_coordinator, request, versions, static one => one.ErrorCode, deadline);
    }

    public EngineTask<RetriedOutcome<DescribeTransactionsResponse>> Describe(Instant deadline) =>
        Ask<DescribeTransactionsResponse>(
            _coordinator,
            new DescribeTransactionsRequest { TransactionalIds = [options.TransactionalId] },
            (0, short.MaxValue),
            static response => Worst(1, response.TransactionStates.Select(one => one.ErrorCode)),
            deadline);

    private static TxnOffsetCommitRequestPartition Row(KeyValuePair<TopicPartition, OffsetAndMetadata> one) =>
        new()
        {
            PartitionIndex = one.Key.Partition,
            CommittedOffset = one.Value.Offset.Value,
            CommittedLeaderEpoch = one.Value.Epoch.Value,
            CommittedMetadata = one.Value.Metadata,
        };

    /// <summary>
    /// Picks the error that decides for a whole response. OPERATION_NOT_ATTEMPTED only says that another
    /// partition failed. A response that omits a partition does not count as a success.
    /// </summary>
    private static ErrorCode Worst(int askedCount, IEnumerable<ErrorCode> reported)
    {
        var all = reported.ToList();
        var errors = all.FindAll(one => one is not (ErrorCode.None or ErrorCode.OperationNotAttempted));
        if (errors.Count > 0)
        {
            return errors.FirstOrDefault(static one => !one.IsRetriable(), errors[0]);
        }
        var isComplete = all.Count(static one => one == ErrorCode.None) == askedCount;
        return isComplete ? ErrorCode.None : ErrorCode.UnknownServerError;
    }

    private async EngineTask<RetriedOutcome<TResponse>> Ask<TResponse>(
        CoordinatorLink link,
        IRequest request,
        (short Min, short Max) versions,
        Func<TResponse, ErrorCode> errorOf,
        Instant deadline,
        Func<bool>? isObsolete = null)
        where TResponse : class, IResponse<TResponse>
    {
        var backoff = new Backoff(
            cluster.Shard.Random("client.transaction-retry"),
            long.Min(FirstBackoffMs, cluster.Options.RetryBackoffMs),
            cluster.Options.RetryBackoffMaxMs);
        var isInDoubt = false;
        while (true)
        {
            var timeoutMs = long.Min(cluster.LeftMs(deadline), cluster.Options.RequestTimeoutMs);
            var reply = await link.Send<TResponse>(request, new(timeoutMs, versions.Min, versions.Max));
            var error = reply.TryResponse(out var response) ? errorOf(response) : reply.Error;
            link.OnResponse(error);
            isInDoubt |= response is null ? reply.WasSent : CoordinatorLink.MayHideSuccess(error);
            if (!await cluster.PauseToRetry(error, backoff, deadline) || isObsolete?.Invoke() == true)
            {
                return new RetriedOutcome<TResponse>(error, response, isInDoubt);
            }
        }
    }
}

/// <summary>The result of a request to a coordinator, after retries.</summary>
/// <param name="Error">The error of the last attempt, from the connection or from the response.</param>
/// <param name="Response">The last attempt's response; never null without an error.</param>
/// <param name="IsInDoubt">True if a failed attempt may have taken effect, or may still do so.</param>
internal readonly record struct RetriedOutcome<TResponse>(
    ErrorCode Error, TResponse? Response, bool IsInDoubt)
    where TResponse : class;
