using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Models.Histories;
using Testbed.Sim.Formats;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that all records below a recovery point are synced when the node saves that point, because recovery
/// does not examine them after a crash.
/// </summary>
internal sealed class RecoveryPoints : IOracle, IDiskWatcher
{
    public const string PromiseId = "S6";
    internal const string FileName = "recovery-point-offset-checkpoint";

    /// <summary>A node learns that a fault has replaced a log only when it opens that log.</summary>
    private readonly HashSet<(NodeId Node, TopicPartition? Log)> _replacedUnseen = [];

    AppendEvents IOracle.Reads => AppendEvents.None;

    bool IDiskWatcher.WatchesData => false;

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        if (happened is ReplicaReplaced replaced)
        {
            _replacedUnseen.Add((node, replaced.Partition));
        }
        else if (happened is LogOpened opened)
        {
            _replacedUnseen.Remove((node, opened.Partition));
        }
    }

    public void OnDiskDone(World world, SimDisk disk, in DiskRequest request, IoStatus status)
    {
        foreach (var (name, point) in Saved(world, disk, in request, status))
        {
            if (StoredLogLocation.Find(world.Node(disk.Node), name)?.Disk != disk)
            {
                continue;    // the log is being deleted, and its entry is removed next
            }
            if (_replacedUnseen.Contains((disk.Node, StoredLogLocation.PartitionOf(name))))
            {
                continue;
            }
            world.Promises.Count(PromiseId);
            var walk = new LogWalk(world.Node(disk.Node), name, isDurable: true);
            if (point > Offset.Zero && !walk.Reaches(point - 1))
            {
                var words = $"records are not synced: the recovery point of {name} is {point}, "
                    + $"and a power cut now would leave the log up to {walk.End}";
                world.Fail(new BrokenPromise(PromiseId, words), disk.Node);
            }
        }
    }

    /// <summary>
    /// Returns each log's recovery point if the disk request has just replaced the checkpoint file, otherwise
    /// nothing.
    /// </summary>
    internal static (string Log, Offset Point)[] Saved(
        World world, SimDisk disk, in DiskRequest request, IoStatus status) =>
        request.Kind == DiskRequestKind.Rename
            && status == IoStatus.Ok
            && request.Path == FileName + ".tmp"
            && !world.Damage.Has(disk)
            && disk.Contents(FileName) is { } content
            ? [.. CheckpointLines.Read(content)]
            : [];
}
