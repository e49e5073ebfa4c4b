using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Quorum;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that partition.metadata, which has the topic id, is durable before a segment is opened. Otherwise,
/// after a power cut, the records could be mistaken for those of a later topic with the same name.
/// </summary>
public sealed class TopicBeforeRecords : IDiskWatcher
{
    public const string PromiseId = "S11";
    private const string TopicFile = "partition.metadata";

    public void OnDiskDone(World world, SimDisk disk, in DiskRequest request, IoStatus status)
    {
        var directory = DiskTree.ParentOf(request.Path);
        if (request.Kind == DiskRequestKind.Open
            && status == IoStatus.Ok
            && request.HasSuffix(SegmentNames.Suffix)
            && directory != MetadataQuorum.Directory
            && StoredLogLocation.PartitionOf(directory) is not null
            && !world.Damage.Has(disk)
            && !IsNamed(disk, directory))
        {
            var words = $"{request.Path} is opened, and a power cut now would leave {directory} without the "
                + "id of its topic";
            world.Fail(new BrokenPromise(PromiseId, words), disk.Node);
        }
    }

    private static bool IsNamed(SimDisk disk, string directory) =>
        disk.Tree.Root.Durable.GetValueOrDefault(directory) is DirectoryNode found
        && found.Durable.GetValueOrDefault(TopicFile) is FileNode { DurableLength: > 0 };
}
