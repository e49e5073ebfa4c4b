namespace Testbed.Log;

/// <summary>A contiguous range of a file that contains no valid batch.</summary>
/// <param name="Start">The start position.</param>
/// <param name="End">The end position, exclusive.</param>
/// <param name="Reason">The error message for the start of the range.</param>
internal readonly record struct DamageRegion(long Start, long End, string Reason)
{
    /// <summary>Starts or extends a region with a step that ended at <paramref name="end"/>.</summary>
    public static DamageRegion Grown(DamageRegion? before, long end, in WalkStep step) =>
        before is { } region
            ? region with { End = end }
            : new DamageRegion(end - step.SizeBytes, end, step.Reason);

    public override string ToString() => $"bytes {Start} to {End - 1} are no sound batch: {Reason}";
}
