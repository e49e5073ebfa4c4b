using Testbed.Foundation;
using Testbed.Models.Histories;

namespace Testbed.Sim;

/// <summary>
/// The broken promise that ended a run, with the responsible node (None if there is no single one) and the
/// virtual time. It is the same in every run of the same plan.
/// </summary>
public sealed record Violation(BrokenPromise Promise, NodeId Node, Instant Time)
{
    public override string ToString() =>
        Node == NodeId.None ? $"{Time} world: {Promise}" : $"{Time} n{Node}: {Promise}";
}
