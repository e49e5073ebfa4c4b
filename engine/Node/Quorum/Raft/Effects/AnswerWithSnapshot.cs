namespace Testbed.Node.Quorum;

/// <summary>Respond with a chunk of the requested snapshot, or with an error.</summary>
public sealed record AnswerWithSnapshot(long Token, FetchSnapshotCall Call) : RaftEffect;
