using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Placement;
using Testbed.Node.Quorum;

namespace Testbed.Node.Boot;

/// <summary>
/// Finds the entry of log.dirs that contains the metadata log; a new node uses the first entry. A node does
/// not count as new if it has partitions or if one of its directories is unreadable.
/// </summary>
internal sealed class MetadataDirectory(IReadOnlyList<BootDisk> disks)
{
    /// <summary>The metadata log directory; valid after <see cref="Find"/> has succeeded.</summary>
    public IDisk Disk { get; private set; } = disks[0].Disk;

    /// <summary>Lists all log directories without writing. Returns an error message or null.</summary>
    public async EngineTask<string?> Find()
    {
        IDisk? found = null;
        IDisk? partitions = null;
        foreach (var one in disks.Where(static one => one.IsUsable))
        {
            var disk = one.Disk;
            var listing = await disk.List("");
            if (listing.Status != IoStatus.Ok)
            {
                one.Refusal = $"{disk.Name} cannot be listed ({listing.Status}); "
                    + "check the disk and its permissions";
                continue;
            }
            one.Names = listing.Names;
            var hasMetadata = listing.Names.Contains(MetadataQuorum.Directory + "/");
            if (hasMetadata && found is not null)
            {
                return $"log.dirs: {found.Name} and {disk.Name} both have {MetadataQuorum.Directory}; "
                    + "remove the one that does not belong to this cluster";
            }
            var hasPartitions = await HasPartitions(disk, listing.Names);
            if ((hasMetadata || hasPartitions) && !listing.Names.Contains(MetaProperties.FileName))
            {
                return $"log.dirs: {disk.Name} has partitions and no {MetaProperties.FileName}; "
                    + "put that file back";
            }
            found = hasMetadata ? disk : found;
            partitions = hasPartitions ? disk : partitions;
        }
        if (found is null && disks.FirstOrDefault(static one => !one.IsUsable) is { } refused)
        {
            return $"log.dirs: {refused.Refusal}; {MetadataQuorum.Directory} is in no other directory";
        }
        if (found is null && partitions is not null)
        {
            return $"log.dirs: {partitions.Name} has partitions, but no directory has "
                + $"{MetadataQuorum.Directory}; put back the directory that is missing. If it is lost and "
                + "other nodes have all data of this node, empty the other log directories too";
        }
        Disk = found ?? disks[0].Disk;
        return null;
    }

    private static async EngineTask<bool> HasPartitions(IDisk disk, IReadOnlyList<string> entries)
    {
        foreach (var entry in entries)
        {
            if (entry.EndsWith('/') && await PartitionDirectory.IsOne(disk, entry[..^1]))
            {
                return true;
            }
        }
        return false;
    }
}
