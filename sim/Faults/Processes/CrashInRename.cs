using System.Collections.Generic;
using System.Linq;

namespace Testbed.Sim.Faults;

/// <summary>A node crashes while it renames a directory file by file, as it must on Windows.</summary>
/// <param name="Node">The affected node.</param>
/// <param name="Skip">The number of disk operations that pass first during such renames.</param>
/// <param name="IsPowerCut">Whether the machine loses power. Otherwise the process is killed.</param>
/// <param name="DownMs">How long the node stays down.</param>
internal sealed record CrashInRename(int Node, int Skip, bool IsPowerCut, long DownMs) : Fault
{
    public const string Named = "crash-in-rename";

    internal override string Kind => Named;

    internal override IReadOnlyList<int> Nodes => [Node];

    internal override bool Waits => true;

    internal static Fault Draw(FaultDraw draw) =>
        new CrashInRename(draw.Broker(), draw.Random.Below(40), draw.Random.Chance(1, 2), draw.LastingMs());

    internal override void Begin(FaultInjector scene)
    {
        var (disks, passed) = (scene.Node(Node).Disks, 0);
        scene.AtNext(
            this,
            Node,
            _ => disks.Any(static disk => UnfinishedRename.On(disk) is not null) && passed++ >= Skip,
            afterUs: 0,
            () => scene.Crash(this, Node, IsPowerCut ? CrashKind.PowerCut : CrashKind.Process, DownMs));
    }
}
