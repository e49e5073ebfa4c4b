using System.Linq;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Bounds of the times that the brokers' wall clocks may have shown. Replicas adopt decisions that another
/// broker made by its clock, so a record counts as old if any clock says so.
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
