using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>The state of a transactional id at its coordinator. The state has Kafka's name.</summary>
public sealed record TransactionDescription(
    string TransactionalId, NodeId Coordinator, ProducerIdentity Identity, string State)
{
    public int TimeoutMs { get; init; }

    /// <summary>When the latest transaction began, in milliseconds since 1970; null if unknown.</summary>
    public long? StartTimeMs { get; init; }

    /// <summary>The partitions that still need a marker of the current transaction, sorted.</summary>
    public IReadOnlyList<TopicPartition> Partitions { get; init; } = [];
}

/// <summary>A transactional id in a ListTransactions response. The state has Kafka's name.</summary>
public sealed record TransactionListing(
    string TransactionalId, NodeId Coordinator, ProducerId ProducerId, string State);

/// <summary>Selects transactional ids to list. An id must match every criterion that is set.</summary>
public sealed record TransactionListFilter
{
    /// <summary>Kafka's state names, such as Ongoing.</summary>
    public IReadOnlyList<string> States { get; init; } = [];

    public IReadOnlyList<ProducerId> ProducerIds { get; init; } = [];

    /// <summary>Selects transactions that began longer ago than this. Requires Kafka 3.8 or later.</summary>
    public long? DurationMs { get; init; }

    /// <summary>A regular expression that the whole id must match. Requires Kafka 4.1 or later.</summary>
    public string? IdPattern { get; init; }
}
