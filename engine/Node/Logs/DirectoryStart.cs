using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Metadata;
using Testbed.Node.Placement;

namespace Testbed.Node.Logs;

/// <summary>
/// Reads the checkpoint files and clean shutdown markers of the log directories, and replays their journals,
/// before any log is opened. A directory goes offline if one of these steps fails.
/// </summary>
/// <remarks>
/// A directory that is unusable at the start is offline. A node with such a directory starts only if another
/// directory holds the metadata log. Otherwise the node exits and changes nothing.
/// </remarks>
internal sealed class DirectoryStart(IShard shard, IReadOnlyList<LogDirectory> directories)
{
    private readonly SortedSet<long> _epochs = [];

    /// <summary>Ids of the directories that were closed cleanly.</summary>
    public SortedSet<Uuid> Clean { get; } = [];

    /// <summary>
    /// The broker epoch of the last shutdown if it was clean in all directories; otherwise -1.
    /// </summary>
    public long BrokerEpoch =>
        Clean.Count == directories.Count && _epochs is { Count: 1 } ? _epochs.Min : -1;

    /// <summary>Processes all directories, starting with the metadata log directory.</summary>
    /// <returns>An error message if the metadata log directory is unusable; otherwise null.</returns>
    public async EngineTask<string?> Run(LogDirectory metadata)
    {
        foreach (var directory in directories.OrderBy(directory => directory != metadata))
        {
            var problem = directory.IsOffline
                ? null
                : await Read(directory) ?? await TakeMarker(directory) ?? await Replay(directory);
            if (problem is not null)
            {
                directory.Fail(problem);
            }
            if (metadata.OfflineReason is { } reason)
            {
                return $"log.dirs: {reason}";
            }
        }
        return null;
    }

    /// <summary>
    /// Reads the checkpoint files. Any file may be missing, but two must be readable if they exist, or have
    /// a readable copy. Without the log start offsets, deleted records would reappear. Without CopiedGaps,
    /// recovery would mistake offset gaps left by compaction for corruption and truncate the log there. The
    /// other files only avoid repeated work.
    /// </summary>
    private async EngineTask<string?> Read(LogDirectory directory)
    {
        var status = await directory.LogStarts.Read();
        if (status is not (IoStatus.Ok or IoStatus.NotFound))
        {
            return $"{directory.Disk.Name}/{OffsetCheckpoint.LogStartFile} cannot be used "
                + $"({status}), nor can its copy; check the disk and repair it. If you delete both files, "
                + "deleted records may reappear";
        }
        status = await directory.CopiedGaps.Read();
        if (status is not (IoStatus.Ok or IoStatus.NotFound))
        {
            return $"{directory.Disk.Name}/{OffsetCheckpoint.CopiedGapsFile} cannot be used "
                + $"({status}); check the disk and repair it. Without it, logs that were compacted may "
                + "lose records";
        }
        foreach (var file in directory.Hints)
        {
            status = await file.Read();
            if (status is not (IoStatus.Ok or IoStatus.NotFound))
            {
                shard.Trace.Mark("checkpoint-refused");
                directory.Repairs.Add(RepairKinds.File, $"{file.Name} was damaged, and is written anew");
            }
        }
        return null;
    }

    /// <summary>
    /// A damaged journal may have had the only durable copy of any topic's last records. Without its
    /// <see cref="DurabilityFile"/>, the broker cannot tell the controller that it has kept them. That also
    /// holds after further restarts, until the controller knows.
    /// </summary>
    private static EngineTask<string?> Replay(LogDirectory directory) =>
        directory.Syncs.Recover(onDamaged: () => DurabilityFile.Delete(directory.Disk));

    /// <summary>
    /// Deletes the clean shutdown marker. If this returns an error message, no log in the directory may be
    /// opened. A clean shutdown deletes the <see cref="IncarnationFile"/> before it writes the marker. If
    /// both exist, an older marker is from restored files, and a newer one is from Kafka.
    /// </summary>
    private async EngineTask<string?> TakeMarker(LogDirectory directory)
    {
        var marker = await CleanShutdown.Take(directory.Disk);
        if (!marker.IsTaken)
        {
            return $"{directory.Disk.Name} cannot be written; check the disk and its permissions";
        }
        if (marker.BrokerEpoch is { } epoch && await IncarnationFile.IsBefore(directory.Disk, epoch))
        {
            Clean.Add(directory.Id);
            _epochs.Add(epoch);
        }
        return null;
    }
}
