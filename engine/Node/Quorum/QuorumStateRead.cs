using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>A replica loaded its epoch and vote from disk at startup.</summary>
public readonly record struct QuorumStateRead(QuorumState State) : ITraceEvent
{
    public string Name => "quorum-state-read";

    public void Describe(ITraceFields fields)
    {
        fields.Add("epoch", State.Epoch.Value);
        fields.Add("voted", State.VotedFor.Node.Value);
        fields.Add("leader", State.Leader.Value);
    }
}
