using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>
/// Respond with the flushed batches from <paramref name="Start"/>, as many as fit and at least one. If this
/// replica loses leadership during the read, the log may have been truncated, so the batches must not be
/// sent.
/// </summary>
public sealed record AnswerWithBatches(long Token, FetchAnswer Reply, Offset Start) : RaftEffect;
