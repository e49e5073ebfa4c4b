using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>
/// Report that a candidate got no vote, because this replica started on an empty disk and has not caught up.
/// </summary>
public sealed record WithholdVote(NodeId Candidate) : RaftEffect;
