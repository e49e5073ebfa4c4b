using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Quorum;
using Testbed.Sim.Clusters;
using Testbed.Sim.Oracles;
using Testbed.Sim.Workloads;

namespace Testbed.Sim.Runs;

/// <summary>
/// Checks promise V12 for the metadata log. A bit flips in one of its segments or snapshots while the node
/// runs. A scrub must then have the file replaced and report that, and so must a clean stop without a scrub.
/// </summary>
internal sealed class MetadataTrial(Cluster cluster, ClientContext client, Instant until)
{
    private const long StopMs = 60_000;

    /// <summary>The first batch's checksum covers this byte of any such file.</summary>
    private const int Position = 30;

    private readonly Prng _random = cluster.World.Stream("metadata-trial", 0);

    private World World => cluster.World;

    /// <param name="node">A running node.</param>
    /// <param name="restart">Kills and starts the node after its clean stop. If null, a scrub runs.</param>
    public void Run(int node, Action? restart)
    {
        var machine = cluster.Machine(node);
        var files =
            from disk in machine.Node.Disks
            from path in disk.FilePaths()
            where DiskTree.ParentOf(path) == MetadataQuorum.Directory && disk.DurableLength(path) > Position
            where path.EndsWith(".log", StringComparison.Ordinal)
                || path.EndsWith(".checkpoint", StringComparison.Ordinal)
            select (Disk: disk, Path: path, File: (FileNode)disk.Tree.Find(path)!);
        if (machine.Running is not { } running || _random.Shuffled(files).ToList() is not [var hit, ..])
        {
            return;
        }
        hit.File.Flip(Position, _random.Below(8));
        hit.Disk.IsTampered = true;
        World.Damage.Add(hit.Disk, World.Now, DamageKind.OneBit, hit.Path);
        var history = running.Directories.First(it => it.Disk.Name == hit.Disk.Name).Repairs;
        var before = history.Latest;
        if (restart is null)
        {
            new TrialScrubs(World, client, until).Run(topic: null, broker: null);
        }
        else
        {
            machine.BeginStop();
            World.RunWhile(IsThere, Instant.Min(until, World.Now.PlusMs(StopMs)));
        }
        if (until == Instant.Never)
        {
            World.Promises.Count(RepairTrial.PromiseId);
            if (IsThere())
            {
                var words =
                    $"{hit.Path} is still damaged after a {(restart is null ? "scrub" : "clean stop")}";
                World.Fail(new(RepairTrial.PromiseId, words), machine.Node.Id);
            }

            // A regular snapshot may have made the file needless before anything has read it.
            if (history.Latest is { Kind: RepairKinds.Metadata } latest && !ReferenceEquals(latest, before))
            {
                World.Trace.Mark(machine.Node.Id, "metadata-healed");
            }
        }
        restart?.Invoke();

        bool IsThere() => hit.Disk.Tree.Find(hit.Path) == hit.File;
    }
}
