namespace Testbed.Node.Quorum;

/// <summary>Send the response to the request identified by <paramref name="Token"/>.</summary>
public sealed record Answer(long Token, QuorumAnswer Reply) : RaftEffect;
