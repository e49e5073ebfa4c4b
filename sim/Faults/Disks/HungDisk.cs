using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Sim.Faults;

/// <summary>A disk completes no operation for a while, and reports no error.</summary>
/// <param name="Node">The affected node.</param>
/// <param name="Disk">The log directory.</param>
/// <param name="IsOnlySyncs">True if the page cache still serves reads and writes.</param>
/// <param name="ForMs">How long the fault lasts.</param>
internal sealed record HungDisk(int Node, string Disk, bool IsOnlySyncs, long ForMs) : Fault
{
    public const string Named = "hung-disk";

    internal override string Kind => Named;

    internal override IReadOnlyList<int> Nodes => [Node];

    internal static Fault Draw(FaultDraw draw) =>
        new HungDisk(draw.Broker(), draw.Disk(), draw.Random.Chance(1, 2), draw.LastingMs());

    internal override void Begin(FaultInjector scene)
    {
        var end = scene.World.Now.PlusMs(ForMs);
        scene.DiskOf(Node, Disk).StalledUntil = end;
        scene.Trouble(this, Node, Disk, ForMs, new DiskTrouble((in DiskRequest request) =>
            IsOnlySyncs && request.Kind is not (DiskRequestKind.Sync or DiskRequestKind.SyncDirectory)
                ? DiskFault.None
                : new DiskFault(
                    ExtraTicks: Math.Max(0, Instant.Min(end, scene.HealsAt).Ticks - scene.World.Now.Ticks))));
    }
}
