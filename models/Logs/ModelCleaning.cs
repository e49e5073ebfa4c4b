using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Models.Logs;

/// <summary>The parameters of one compaction pass.</summary>
/// <param name="FirstDirty">Records below this offset were compacted by an earlier pass.</param>
/// <param name="Bound">A segment that ends above this offset must not change.</param>
/// <param name="MappedEnds">
/// The possible offsets up to which the pass has built its key map. There are several until the pass reports
/// the actual one.
/// </param>
/// <param name="NowMs">The wall clock time at the start of the pass.</param>
/// <param name="DeleteRetentionMs">The value of delete.retention.ms.</param>
/// <param name="RemovableBelow">Tombstones and markers at or above this offset must be kept.</param>
public sealed record ModelCleaning(
    Offset FirstDirty,
    Offset Bound,
    IReadOnlyList<Offset> MappedEnds,
    long NowMs,
    long DeleteRetentionMs,
    Offset RemovableBelow)
{
    public bool MayRemove(Offset offset, long? horizonMs) =>
        horizonMs is { } over && over <= NowMs && offset < RemovableBelow;
}
