using System.Collections.Generic;
using System.Linq;

namespace Testbed.Sim.Plans;

/// <summary>Validates the network, disk and event order options of a plan.</summary>
internal static class WorldCheck
{
    private const long TicksMax = 1_000_000_000_000;    // about a day
    private const long LateTicksLimit = 1_000_000;    // a longer delay would act like a fault
    private const int ChangesLimit = 1_000;
    private const int WindowBytesLeast = 64;

    public static IEnumerable<string> Problems(Plan plan)
    {
        var (disk, network) = (plan.Disk, plan.Network);
        if (disk.SectorBytes.Count == 0
            || disk.SectorBytes.Any(static size => size < 1 || FileNode.PageBytes % size != 0))
        {
            yield return $"disk: sectorBytes needs one or more divisors of {FileNode.PageBytes}.";
        }
        Delay[] delays =
        [
            disk.ReadDelay, disk.WriteDelay, disk.SyncDelay, disk.NameDelay, network.Delay,
            network.ConnectDelay,
        ];
        long[] ticks =
        [
            plan.PostDelayTicksMax, disk.TicksPerKiB, network.RetransmitTicksMin, network.RetransmitTicksMax,
            network.GiveUpTicks,
            .. delays.SelectMany(static delay =>
                new[] { delay.MinTicks, delay.SpreadTicks, delay.SlowOneIn, delay.SlowTicks }),
        ];
        if (ticks.Any(static one => one is < 0 or > TicksMax))
        {
            yield return $"disk, network: times must be between 0 and {TicksMax} ticks of 100 ns.";
        }
        if (network.RetransmitTicksMin < 1 || network.RetransmitTicksMax < network.RetransmitTicksMin)
        {
            yield return "network: retransmitTicksMin must be between 1 and retransmitTicksMax.";
        }
        if (network.SplitsOutOf8 is < 0 or > 8)
        {
            yield return "network: splitsOutOf8 must be between 0 and 8.";
        }
        if (network.WindowBytesMin < WindowBytesLeast || network.WindowBytesMax < network.WindowBytesMin)
        {
            yield return $"network: windowBytesMin must be at least {WindowBytesLeast}, and windowBytesMax "
                + "must not be below it.";
        }
        if (plan.Order is { LateTicksMax: < 0 or > LateTicksLimit } or { ChangesMax: < 0 or > ChangesLimit })
        {
            yield return $"order: lateTicksMax must be between 0 and {LateTicksLimit}, changesMax "
                + $"between 0 and {ChangesLimit}.";
        }
    }
}
