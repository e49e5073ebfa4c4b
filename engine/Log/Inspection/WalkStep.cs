namespace Testbed.Log;

/// <summary>One step of a <see cref="BatchWalk"/>.</summary>
/// <param name="Kind">The kind of data found.</param>
/// <param name="SizeBytes">The size of that data. For NeedMore, the required window size.</param>
/// <param name="Reason">The error message for corrupt data, otherwise empty.</param>
public readonly record struct WalkStep(WalkKind Kind, int SizeBytes, string Reason = "");
