using System.Collections.Generic;

namespace Testbed.Sim.Faults;

/// <summary>A machine loses power. Any unsynced sector, file length or directory entry may be lost.</summary>
/// <param name="Node">The affected node.</param>
/// <param name="DownMs">How long the node stays down.</param>
public sealed record PowerCut(int Node, long DownMs) : Fault
{
    public const string Named = "power-cut";

    internal override string Kind => Named;

    internal override IReadOnlyList<int> Nodes => [Node];

    internal static Fault Draw(FaultDraw draw) => new PowerCut(draw.Broker(), draw.LastingMs());

    internal override void Begin(FaultInjector scene) =>
        scene.Crash(this, Node, CrashKind.PowerCut, DownMs);
}
