using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>Collects the aborted transactions of a range of offsets from the segments' indexes.</summary>
internal sealed class AbortedSearch(LogStore store, SegmentLoader loader)
{
    /// <summary>
    /// A transaction is indexed in the segment of its marker, which may be above the range. The search
    /// therefore continues until an entry's last stable offset reaches <paramref name="end"/>. Returns null
    /// if an index is unreadable.
    /// </summary>
    public async EngineTask<List<AbortedTransaction>?> Find(Offset from, Offset end)
    {
        var found = new List<AbortedTransaction>();
        var segment = store.SegmentOf(from);
        var isComplete = false;
        while (segment is not null && !isComplete)
        {
            var hold = new SegmentPin(store.Cache, segment);
            var status = await loader.LoadProven(segment);
            if (status == IoStatus.Ok)
            {
                segment.Aborted!.Collect(from, end, found, out isComplete);
            }
            hold.Release();
            if (status != IoStatus.Ok)
            {
                return null;
            }
            segment = store.SegmentOf(segment.EndOffset);
        }
        return found;
    }
}
