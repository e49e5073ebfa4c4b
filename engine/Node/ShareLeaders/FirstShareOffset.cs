using System;
using Testbed.Foundation;
using Testbed.Node.Coordinators;
using Testbed.Node.Replication;

namespace Testbed.Node.ShareLeaders;

/// <summary>Applies share.auto.offset.reset to a share partition that has no start offset.</summary>
internal static class FirstShareOffset
{
    /// <summary>Returns null if the offset is not known yet.</summary>
    public static async EngineTask<Offset?> Find(Partition partition, string reset, long wallMs)
    {
        var end = partition.HighWatermark;
        if (reset == "earliest")
        {
            return partition.Log.StartOffset;
        }
        if (end < partition.Leading!.EpochStart)
        {
            return null;    // the previous leader may have committed more (KIP-207)
        }
        if (reset == "latest")
        {
            return end;
        }
        var sinceMs = wallMs - Math.Clamp(ShareSettings.AgeMs(reset), 0, wallMs);
        var found = await partition.Log.FindByTimestamp(sinceMs, end);
        return found.Status == IoStatus.Ok ? found.Record?.Offset ?? end : null;
    }
}
