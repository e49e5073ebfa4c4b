using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>A fetch that waits for new data, at most until <paramref name="Until"/>.</summary>
internal readonly record struct WaitingFetch(FetchCall Call, long Token, Instant Until);
