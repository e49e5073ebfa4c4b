using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>Report that all records below <paramref name="To"/> are committed and in the local log.</summary>
public sealed record MoveHighWatermark(Offset To) : RaftEffect;
