using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Sim.Faults;

/// <summary>
/// Every operation of a disk takes longer for a while.
/// </summary>
/// <param name="Node">The affected node.</param>
/// <param name="Disk">The log directory.</param>
/// <param name="ExtraMs">The upper bound of the random delay added to each operation.</param>
/// <param name="ForMs">How long the fault lasts.</param>
internal sealed record SlowDisk(int Node, string Disk, long ExtraMs, long ForMs) : Fault
{
    public const string Named = "slow-disk";

    private const long UsualMsMax = 200;

    internal override string Kind => Named;

    internal override IReadOnlyList<int> Nodes => [Node];

    internal static Fault Draw(FaultDraw draw) =>
        new SlowDisk(draw.Broker(), draw.Disk(), draw.Random.Between(1, UsualMsMax), draw.LastingMs());

    internal override void Begin(FaultInjector scene)
    {
        var world = scene.World;
        var chance = world.TimedStream(Named, Id);
        var endTicks = ExtraMs * Instant.TicksPerMs + 1;
        if (ExtraMs > UsualMsMax)
        {
            scene.DiskOf(Node, Disk).StalledUntil = world.Now.PlusMs(ForMs);
        }
        scene.Trouble(this, Node, Disk, ForMs, new DiskTrouble((in DiskRequest _) =>
        {
            // Cap the delay at the time when all faults end.
            var leftTicks = Math.Max(0, scene.HealsAt.Ticks - world.Now.Ticks);
            return new DiskFault(ExtraTicks: Math.Min(chance.Now.Below(endTicks), leftTicks));
        }));
    }
}
