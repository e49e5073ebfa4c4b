using System.Collections.Generic;

namespace Testbed.Sim.Faults;

/// <summary>
/// A node is asked to shut down. After a while its process is killed, whether or not the shutdown has
/// finished, and is then restarted.
/// </summary>
/// <param name="Node">The affected node.</param>
/// <param name="StopMs">The time from the shutdown request until the process is killed.</param>
/// <param name="DownMs">How long the node stays down.</param>
public sealed record Restart(int Node, long StopMs, long DownMs) : Fault
{
    public const string Named = "restart";

    internal override string Kind => Named;

    internal override IReadOnlyList<int> Nodes => [Node];

    internal static Fault Draw(FaultDraw draw) =>
        new Restart(draw.Broker(), draw.Random.Between(1, 1_500), draw.LastingMs());

    internal override void Begin(FaultInjector scene)
    {
        scene.Cluster.Machine(Node).BeginStop();
        scene.EndAfter(this, StopMs, () => scene.Crash(this, Node, CrashKind.Process, DownMs));
    }
}
