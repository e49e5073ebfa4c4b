using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// Lists, describes and fences transactional ids. Retries until the timeout while a coordinator is moving or
/// loading.
/// </summary>
internal sealed class TransactionAdmin(ClusterClient cluster)
{
    private const short DurationVersionMin = 1;
    private const short PatternVersionMin = 2;

    // No transaction uses this timeout, but Kafka limits the append of the new epoch by it (KAFKA-16047).
    private const int FencingTimeoutMs = 5_000;

    /// <summary>Queries every broker, because each knows only the ids that it coordinates.</summary>
    public async EngineTask<AdminResult<IReadOnlyList<TransactionListing>>> List(
        TransactionListFilter filter, long timeoutMs)
    {
        var deadline = cluster.Shard.Now.PlusMs(timeoutMs);
        if (!await cluster.FindBrokers(deadline))
        {
            return AdminResult<IReadOnlyList<TransactionListing>>.Failed(ErrorCode.NetworkException);
        }
        var found = new SortedDictionary<string, TransactionListing>(StringComparer.Ordinal);
        foreach (var broker in cluster.Metadata.Brokers.Keys.Select(static id => new NodeId(id)).ToList())
        {
            var listed = await List(broker, filter, deadline);
            if (!listed.IsOk)
            {
                return listed.With<IReadOnlyList<TransactionListing>>(static _ => []);
            }
            listed.Value.TransactionStates.ForEach(one => found[one.TransactionalId] =
                new(one.TransactionalId, broker, new ProducerId(one.ProducerId), one.TransactionState));
        }
        return AdminResult<IReadOnlyList<TransactionListing>>.Ok([.. found.Values]);
    }

    public async EngineTask<AdminResult<TransactionDescription>> Describe(string id, long timeoutMs)
    {
        var requests = new TransactionalRequests(cluster, new TransactionalOptions { TransactionalId = id });
        var described = await requests.Describe(cluster.Shard.Now.PlusMs(timeoutMs));
        return ResultOf(described).With(response =>
        {
            var state = response.TransactionStates[0];
            var identity = new ProducerIdentity(new ProducerId(state.ProducerId), state.ProducerEpoch);
            return new TransactionDescription(id, requests.Coordinator, identity, state.TransactionState)
            {
                TimeoutMs = state.TransactionTimeoutMs,
                StartTimeMs = state.TransactionStartTimeMs < 0 ? null : state.TransactionStartTimeMs,
                Partitions = [.. state.Topics
                    .SelectMany(one => one.Partitions, (one, index) => new TopicPartition(one.Topic, index))
                    .Order()],
            };
        });
    }

    public async EngineTask<AdminResult<FencingOutcome>> Fence(string id, long timeoutMs)
    {
        var options =
            new TransactionalOptions { TransactionalId = id, TransactionTimeoutMs = FencingTimeoutMs };
        var deadline = cluster.Shard.Now.PlusMs(timeoutMs);
        var given = await new TransactionalRequests(cluster, options).Init(ProducerIdentity.None, deadline);
        if (given.Error == ErrorCode.InvalidTransactionTimeout)
        {
            given = await new TransactionalRequests(cluster, options with { TransactionTimeoutMs = 1 })
                .Init(ProducerIdentity.None, deadline);
        }
        return ResultOf(given).With(response =>
            new FencingOutcome(id, new(new ProducerId(response.ProducerId), response.ProducerEpoch)));
    }

    private static AdminResult<TResponse> ResultOf<TResponse>(RetriedOutcome<TResponse> outcome)
        where TResponse : class =>
        outcome.Response is null ? AdminResult<TResponse>.Failed(outcome.Error)
            : outcome.Error != ErrorCode.None ? AdminResult<TResponse>.Refused(outcome.Error)
            : AdminResult<TResponse>.Ok(outcome.Response);

    private async EngineTask<AdminResult<ListTransactionsResponse>> List(
        NodeId broker, TransactionListFilter filter, Instant deadline)
    {
        var request = new ListTransactionsRequest
        {
            StateFilters = [.. filter.States],
            ProducerIdFilters = [.. filter.ProducerIds.Select(static id => id.Value)],
            DurationFilter = filter.DurationMs ?? -1,
            TransactionalIdPattern = filter.IdPattern,
        };
        var versionMin = filter.IdPattern is not null ? PatternVersionMin
            : filter.DurationMs is not null ? DurationVersionMin
            : default;
        var backoff = cluster.NewBackoff("client.transaction-retry");
        while (true)
        {
            var outcome = await cluster.Send<ListTransactionsResponse>(
                broker, request, new RequestOptions(cluster.LeftMs(deadline), versionMin));
            if (!outcome.TryResponse(out var response))
            {
                return AdminResult<ListTransactionsResponse>.NoResponse(outcome);
            }
            if (!await cluster.PauseToRetry(response.ErrorCode, backoff, deadline))
            {
                return ResultOf(new RetriedOutcome<ListTransactionsResponse>(
                    response.ErrorCode, response, IsInDoubt: false));
            }
        }
    }
}
