using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>
/// The settings for bootstrapping, metadata and retries. Times are in milliseconds. The defaults are those of
/// Kafka's clients.
/// </summary>
public sealed record ClusterOptions
{
    /// <summary>
    /// The brokers to contact first, and again when all known brokers fail (KIP-899). Must not be empty.
    /// </summary>
    public required IReadOnlyList<NetworkAddress> Bootstrap { get; init; }

    public ConnectionOptions Connections { get; init; } = new();

    /// <summary>The timeout of one request, from the call to the response.</summary>
    public long RequestTimeoutMs { get; init; } = 30_000;

    /// <summary>The timeout of one Metadata request, after which the next broker is tried.</summary>
    public long MetadataTimeoutMs { get; init; } = 10_000;

    /// <summary>
    /// The initial backoff before a retry, which doubles with each failure. Also the minimum pause after a
    /// successful metadata refresh.
    /// </summary>
    public long RetryBackoffMs { get; init; } = 100;

    /// <summary>The maximum backoff before a retry.</summary>
    public long RetryBackoffMaxMs { get; init; } = 1_000;

    /// <summary>Metadata older than this is refreshed when it is next used.</summary>
    public long MetadataMaxAgeMs { get; init; } = 300_000;

    /// <summary>
    /// metadata.max.idle.ms: a topic that was not used for longer is dropped from metadata requests.
    /// </summary>
    public long MetadataMaxIdleMs { get; init; } = 300_000;

    /// <summary>
    /// allow.auto.create.topics: lets brokers create a missing topic that this client produces to, reads or
    /// subscribes to, if they have auto.create.topics.enable.
    /// </summary>
    public bool AllowAutoTopicCreation { get; init; } = true;

    /// <summary>True if the addresses are controller listeners (KIP-919), which serve no Metadata.</summary>
    internal bool IsOfControllers { get; init; }
}
