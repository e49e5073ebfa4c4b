using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>A controller responded with INCONSISTENT_CLUSTER_ID.</summary>
/// <param name="Controller">The controller that responded; None for a bootstrap server.</param>
/// <param name="ClusterId">The cluster id in this node's log directories.</param>
public readonly record struct QuorumOfAnotherCluster(NodeId Controller, string ClusterId) : ITraceEvent
{
    public string Name => "quorum-of-another-cluster";

    public void Describe(ITraceFields fields)
    {
        fields.Add("controller", Controller.Value);
        fields.Add("cluster", ClusterId);
    }
}
