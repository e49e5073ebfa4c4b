namespace Testbed.Node.Quorum;

/// <summary>
/// Send a request to <see cref="QuorumCall.To"/>, or to any reachable replica if that is None. Pass the
/// response to the core together with the request. A lost request need not be reported.
/// </summary>
public sealed record Ask(QuorumCall Call) : RaftEffect;
