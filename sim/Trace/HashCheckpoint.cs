using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>
/// The trace hash after <paramref name="EventCount"/> events. If two runs should be equal, the first
/// differing checkpoint shows where they diverge.
/// </summary>
public readonly record struct HashCheckpoint(long EventCount, Instant Time, ulong Hash);
