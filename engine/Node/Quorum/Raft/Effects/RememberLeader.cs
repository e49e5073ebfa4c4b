using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>
/// Use the endpoint that the leader announced. It may differ from the voter set until the leader has updated
/// its entry there.
/// </summary>
public sealed record RememberLeader(NodeId Leader, VoterEndpoint Endpoint) : RaftEffect;
