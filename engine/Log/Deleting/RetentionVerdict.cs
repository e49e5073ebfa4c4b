using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>The decision of <see cref="Retention"/> for one log.</summary>
/// <param name="DeletableCount">The number of segments to delete, counted from the oldest.</param>
/// <param name="RollsActive">
/// Whether the active segment is included. The log must then roll first, so that it always has a segment.
/// </param>
/// <param name="NewStart">The log start offset after the deletion. It never decreases.</param>
public readonly record struct RetentionVerdict(int DeletableCount, bool RollsActive, Offset NewStart);
