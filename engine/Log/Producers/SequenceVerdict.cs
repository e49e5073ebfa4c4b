namespace Testbed.Log;

/// <summary>The result of <see cref="ProducerStates.CanAppend"/>.</summary>
/// <param name="Kind">The decision.</param>
/// <param name="Known">The original batch. Set only for a duplicate.</param>
public readonly record struct SequenceVerdict(SequenceVerdictKind Kind, RecentBatch Known = default);
