namespace Testbed.Client;

/// <summary>The settings of a <see cref="TransactionalProducer"/>. Times are in milliseconds.</summary>
public sealed record TransactionalOptions
{
    /// <summary>transactional.id: a producer fences earlier producers with this id. Not empty.</summary>
    public required string TransactionalId { get; init; }

    /// <summary>transaction.timeout.ms: the coordinator aborts a transaction that is open longer.</summary>
    public int TransactionTimeoutMs { get; init; } = 60_000;

    /// <summary>
    /// True to use the protocol from before KIP-890, even if the cluster has transaction.version 2.
    /// </summary>
    public bool ForcesOldProtocol { get; init; }

    /// <summary>
    /// The producer reads transaction.version again before a transaction if its value is at least this old.
    /// With 0, it does so before every transaction.
    /// </summary>
    public long VersionMaxAgeMs { get; init; } = 60_000;
}
