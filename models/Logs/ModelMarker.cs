namespace Testbed.Models.Logs;

/// <summary>The commit or abort marker in a control batch.</summary>
public sealed record ModelMarker(bool IsAbort, int CoordinatorEpoch);
