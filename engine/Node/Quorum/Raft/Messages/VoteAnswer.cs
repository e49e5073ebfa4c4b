using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.Quorum;

/// <summary>The response to a vote or pre-vote request.</summary>
public sealed record VoteAnswer(LeaderEpoch Epoch, NodeId Leader, bool IsGranted)
    : QuorumAnswer(ErrorCode.None, Epoch, Leader);
