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
