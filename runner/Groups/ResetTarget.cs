namespace Testbed.Runner;

/// <summary>The position to which a group's offsets are reset.</summary>
/// <param name="Kind">The way to choose the new offset.</param>
/// <param name="Value">
/// The offset, the shift, or the Unix time in milliseconds; unused for the other kinds.
/// </param>
internal readonly record struct ResetTarget(ResetKind Kind, long Value = 0);
