using System;

namespace Testbed.Client;

/// <summary>The options for sending one request: its timeout and allowed API versions.</summary>
/// <param name="TimeoutMs">
/// The milliseconds to wait for the response, including the time to connect; at least 1.
/// </param>
/// <param name="VersionMin">The lowest API version that can express the request.</param>
/// <param name="VersionMax">The highest API version that can express the request.</param>
/// <param name="HasNoResponse">
/// True if the broker will not respond (Produce with acks=0). The request then completes when it is sent.
/// </param>
public readonly record struct RequestOptions(
    long TimeoutMs, short VersionMin = 0, short VersionMax = short.MaxValue, bool HasNoResponse = false)
{
    /// <summary>
    /// Extends the timeout of a request in flight by the time for which the broker throttles the connection.
    /// Otherwise throttling alone can make the request time out. Any timeout of a request in flight closes
    /// the connection and fails the other requests in flight.
    /// </summary>
    public bool OutlastsThrottling { get; init; }

    /// <summary>
    /// Leaves the response's byte fields in the receive buffer, which saves a copy. The caller must release
    /// <see cref="RequestOutcome{TResponse}.Buffer"/>.
    /// </summary>
    public bool BorrowsBuffer { get; init; }

    /// <summary>
    /// If this returns false for the connected node, the request fails unsent as unsupported.
    /// </summary>
    internal Func<BrokerVersions, bool>? Suits { get; init; }
}
