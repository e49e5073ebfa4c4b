using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>A replica made its epoch and vote durable, and may now send them to other replicas.</summary>
public readonly record struct QuorumStateSaved(QuorumState State) : ITraceEvent
{
    public string Name => "quorum-state-saved";

    public void Describe(ITraceFields fields)
    {
        fields.Add("epoch", State.Epoch.Value);
        fields.Add("voted", State.VotedFor.Node.Value);
        fields.Add("leader", State.Leader.Value);
    }
}
