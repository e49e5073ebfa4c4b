using System;
using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>
/// The settings of broker connections. Times are in milliseconds, and their defaults are those of Kafka's
/// clients.
/// </summary>
public sealed record ConnectionOptions
{
    /// <summary>client.id: identifies this client in quotas and logs.</summary>
    public string ClientId { get; init; } = "testbed";

    /// <summary>
    /// The software name reported to brokers (KIP-511). Name and version may contain letters, digits, '-' and
    /// '.'.
    /// </summary>
    public string SoftwareName { get; init; } = "testbed";

    public string SoftwareVersion { get; init; } = "0.2";

    /// <summary>TLS and SASL. The default is PLAINTEXT.</summary>
    public ConnectionSecurity Security { get; init; } = ConnectionSecurity.Plaintext;

    /// <summary>The timeout for connecting, and separately for ApiVersions and each SASL request.</summary>
    public long SetupTimeoutMs { get; init; } = 10_000;

    /// <summary>The initial backoff before reconnecting. It doubles with each failure.</summary>
    public long ReconnectBackoffMs { get; init; } = 50;

    /// <summary>The maximum backoff before reconnecting.</summary>
    public long ReconnectBackoffMaxMs { get; init; } = 1_000;

    /// <summary>
    /// connections.max.idle.ms: a connection unused for longer is replaced before the next request. Brokers
    /// close idle connections after ten minutes by default, and a request sent at that moment would be lost.
    /// </summary>
    public long IdleMaxMs { get; init; } = 540_000;

    /// <summary>The maximum number of requests in flight. Further requests are queued in order.</summary>
    public int InFlightMax { get; init; } = 32;

    /// <summary>The maximum number of queued requests. Further requests fail with QueueFull.</summary>
    public int WaitingMax { get; init; } = 1_024;

    /// <summary>No further requests are written while the connection has this many unsent bytes.</summary>
    public long UnsentBytesMax { get; init; } = Limits.UnsentMaxBytes;

    /// <summary>
    /// The maximum size of a response. The default is twice the maximum request size, because a Fetch
    /// response may contain a batch that filled a whole Produce request, plus other batches.
    /// </summary>
    public int ResponseBytesMax { get; init; } = 2 * Limits.RequestMaxBytes;

    /// <summary>Learns whether each attempt to connect has succeeded.</summary>
    internal Action<NetworkAddress, bool>? OnConnect { get; init; }

    /// <summary>Asked before requests are sent. False resets the connection instead.</summary>
    internal Func<NetworkAddress, bool>? IsAdmitted { get; init; }
}
