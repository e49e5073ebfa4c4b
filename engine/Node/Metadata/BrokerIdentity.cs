using System.Collections.Generic;
using System.Collections.Immutable;
using Testbed.Foundation;
using Testbed.Node.Controller;

namespace Testbed.Node.Metadata;

/// <summary>The data with which a broker registers, and its heartbeat timing.</summary>
/// <param name="Id">node.id.</param>
/// <param name="Incarnation">A random id generated at each start.</param>
/// <param name="ClusterId">The cluster id in the broker's log directories.</param>
/// <param name="Rack">broker.rack; null when not set.</param>
/// <param name="Endpoints">The advertised listeners.</param>
internal sealed record BrokerIdentity(
    NodeId Id, Uuid Incarnation, string ClusterId, string? Rack, IReadOnlyList<BrokerEndpoint> Endpoints)
{
    /// <summary>broker.heartbeat.interval.ms.</summary>
    public long HeartbeatMs { get; init; } = 2_000;

    /// <summary>broker.session.timeout.ms, also used as the timeout of requests to the controller.</summary>
    public long TimeoutMs { get; init; } = 9_000;

    internal bool HasObjectStore { get; init; }

    /// <summary>Whether an open controller listener would let others past this broker's logins.</summary>
    internal bool NeedsClosedControllers { get; init; }

    internal ImmutableArray<FeatureRange> FeatureRanges { get; init; } = Features.Supported;
}
