using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>The offset range [BaseOffset, EndOffset), size and max timestamp of a stored batch.</summary>
public readonly record struct BatchSpan(
    Offset BaseOffset, Offset EndOffset, int SizeBytes, long MaxTimestampMs);
