using System.Linq;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Bounds of the times that the brokers' wall clocks may have shown. A follower adopts deletions that its
/// leader decided by the leader's clock, so a record counts as expired if any clock says so. The bounds also
/// cover the clocks of clients, because every simulated machine has a disk.
/// </summary>
internal static class BrokerWallClocks
{
    /// <summary>Returns the latest time that any clock may have shown, in milliseconds since 1970.</summary>
    public static long LatestMs(World world) =>
        world.Nodes.Where(IsBroker).Max(static node => node.WallMsMax);

    /// <summary>Returns how far apart the clocks may have been, in milliseconds.</summary>
    public static long SpreadMs(World world) =>
        LatestMs(world) - world.Nodes.Where(IsBroker).Min(static node => node.WallMsMin);

    private static bool IsBroker(SimNode node) => node.Disks.Count > 0;
}
