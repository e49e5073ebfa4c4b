using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that a replica moved to another log directory is complete and synced when its -future directory is
/// renamed (KIP-113). The source files are deleted after that rename.
/// </summary>
public sealed class MovedIsWhole : IDiskWatcher
{
    public const string PromiseId = "S13";
    private const string Future = "-future";

    bool IDiskWatcher.WatchesData => false;

    public void OnDiskDone(World world, SimDisk disk, in DiskRequest request, IoStatus status)
    {
        if (request.Kind != DiskRequestKind.Rename || status != IoStatus.Ok || !request.HasSuffix(Future))
        {
            return;
        }
        var name = request.Path[..request.Path.LastIndexOf('.')];
        var moved = disk.Tree.FindDirectory(name);
        foreach (var other in world.Node(disk.Node).Disks.Where(other => other != disk))
        {
            if (moved is not null
                && other.Tree.FindDirectory(name) is { } left
                && !new StoredLogLocation(other, left).IsOfOtherTopicThan(new(disk, moved))
                && world.Promises.Judges(
                    PromiseId, world.Damage.ExcuseFor(disk).Or(world.Damage.ExcuseFor(other)))
                && (Missing(left, moved) ?? Undeleted(name, new(other, left), new(disk, moved)))
                    is { } problem)
            {
                var words = $"{name} was moved to {disk.Name}, and a power cut now would leave {problem}";
                world.Fail(new BrokenPromise(PromiseId, words), disk.Node);
            }
        }
    }

    private static string? Undeleted(string name, StoredLogLocation left, StoredLogLocation moved) =>
        StoredLogLocation.PartitionOf(name) is { } partition
        && DeletedIsKept.DurableStart(moved, partition) is var start
        && start < DeletedIsKept.DurableStart(left, partition)
            ? $"the deleted records from {start} on"
            : null;

    /// <summary>
    /// Describes the first segment with fewer durable bytes in the copy than in the source, or returns null.
    /// </summary>
    private static string? Missing(DirectoryNode left, DirectoryNode moved)
    {
        foreach (var (name, node) in left.Live)
        {
            var length = (moved.Durable.GetValueOrDefault(name) as FileNode)?.DurableLength ?? -1;
            if (name.EndsWith(SegmentNames.Suffix, StringComparison.Ordinal)
                && node is FileNode file
                && length < file.DurableLength)
            {
                return $"{name} with {Math.Max(length, 0)} of {file.DurableLength} bytes";
            }
        }
        return null;
    }
}
