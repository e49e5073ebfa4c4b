using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>The state that one replica of a partition has of a producer (KIP-664).</summary>
public sealed record ActiveProducer(TopicPartition Partition, ProducerIdentity Identity)
{
    /// <summary>The sequence number of the last record in this epoch; -1 if there is none.</summary>
    public int LastSequence { get; init; }

    /// <summary>The timestamp of the last batch or marker, in milliseconds since 1970.</summary>
    public long LastTimestampMs { get; init; }

    /// <summary>The coordinator epoch of the last marker; -1 if there is none.</summary>
    public int CoordinatorEpoch { get; init; }

    /// <summary>The first offset of the open transaction; None if no transaction is open.</summary>
    public Offset TransactionStart { get; init; } = Offset.None;
}

/// <summary>The producers of one partition, sorted by producer id. Empty after an error.</summary>
public sealed record PartitionProducers(
    TopicPartition Partition, ErrorCode Error, string? Message, IReadOnlyList<ActiveProducer> Producers);

/// <summary>The producer id and epoch that fence all earlier producers of a transactional id.</summary>
public sealed record FencingOutcome(string TransactionalId, ProducerIdentity Identity);
