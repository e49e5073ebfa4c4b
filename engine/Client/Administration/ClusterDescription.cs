using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>A cluster as one of its brokers describes it.</summary>
/// <param name="Id">The cluster's id.</param>
/// <param name="Controller">
/// The broker that accepts controller requests, or None. With KRaft this can be any broker, because all
/// forward such requests. <see cref="QuorumDescription"/> has the active controller.
/// </param>
/// <param name="Brokers">The brokers, sorted by id.</param>
public sealed record ClusterDescription(
    string Id, NodeId Controller, IReadOnlyList<BrokerDescription> Brokers);

/// <summary>A broker in a DescribeCluster response.</summary>
/// <param name="Id">The broker's node id.</param>
/// <param name="Address">The broker's address for clients, on the listener that received the request.</param>
/// <param name="Rack">The broker's rack, or null if it has none.</param>
/// <param name="IsFenced">
/// True if the broker is registered but leads no partitions, because it is down or still starting.
/// </param>
public sealed record BrokerDescription(NodeId Id, NetworkAddress Address, string? Rack, bool IsFenced);
