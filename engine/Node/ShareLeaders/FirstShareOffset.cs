using System;
using Testbed.Foundation;
using Testbed.Node.Coordinators;
using Testbed.Node.Replication;
using Testbed.Node.Tiers;

namespace Testbed.Node.ShareLeaders;

/// <summary>Applies share.auto.offset.reset to a share partition that has no start offset.</summary>
internal static class FirstShareOffset
{
    /// <summary>Returns null if the offset is not known yet.</summary>
    public static async EngineTask<Offset?> Find(
        TieredStorage tiers, Partition partition, string reset, long wallMs)
    {
        var end = partition.HighWatermark;
        if (reset == "earliest")
        {
            var start = tiers.Of(partition) is { } tier
                ? await tier.Reads.WaitForStart()
                : tiers.StartOf(partition);
            return start == Offset.None ? null : start;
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
        var found = await tiers.FindByTime(partition, sinceMs, end);
        return found?.Status == IoStatus.Ok ? found.Value.Record?.Offset ?? end : null;
    }
}
