using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>Truncate the log to <paramref name="End"/>, which is a batch boundary.</summary>
public sealed record TruncateLog(Offset End) : RaftEffect;
