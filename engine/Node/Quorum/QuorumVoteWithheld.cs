using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>
/// This controller refused to vote, because it started on an empty disk and has not caught up.
/// </summary>
/// <param name="Candidate">The node that requested the vote.</param>
public readonly record struct QuorumVoteWithheld(NodeId Candidate) : ITraceEvent
{
    public string Name => "quorum-vote-withheld";

    public void Describe(ITraceFields fields) => fields.Add("candidate", Candidate.Value);
}
