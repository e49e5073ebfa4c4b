using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Sim.Recording;

/// <summary>
/// The time span of a fault and the affected nodes. Begin equals End for an instantaneous fault.
/// </summary>
public readonly record struct FaultSpan(
    long Id, string Kind, IReadOnlyList<NodeId> Nodes, Instant Begin, Instant End);
