using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>A replica of the metadata log changed its Raft role, epoch or leader.</summary>
public readonly record struct QuorumRoleChanged(RaftRole Role, LeaderEpoch Epoch, NodeId Leader) : ITraceEvent
{
    public string Name => "quorum-role-changed";

    public void Describe(ITraceFields fields)
    {
        fields.Add("role", Role.ToString());
        fields.Add("epoch", Epoch.Value);
        fields.Add("leader", Leader.Value);
    }
}
