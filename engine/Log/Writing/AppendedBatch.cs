using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>The offsets [BaseOffset, EndOffset) of an appended batch.</summary>
public readonly record struct AppendedBatch(Offset BaseOffset, Offset EndOffset);
