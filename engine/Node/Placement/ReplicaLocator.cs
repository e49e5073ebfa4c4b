using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Controller;
using Testbed.Node.Replication;
using Testbed.Node.Serving;

namespace Testbed.Node.Placement;

/// <summary>Finds the log directory in which a replica exists or may be created.</summary>
/// <remarks>
/// An offline log is handled as follows:
/// <code>
///   its log directory has failed       stays offline until the next startup
///   it is in no online log directory   is recreated empty if other replicas have the records
///   it is damaged                      is recreated empty once the leader's log is known to be sound
///   it is unusable for another reason  stays offline until the next startup
/// </code>
/// In all cases it is recreated empty if an operator accepts the loss with an unclean election.
/// <para>
/// Testbed's controller chooses the log directory of each new replica. Kafka's controller leaves the choice
/// to the broker if that has several directories (UNASSIGNED, KIP-858), and records no directory below
/// metadata.version 3.7-IV2 (MIGRATING). The broker then searches all its directories, creates the replica if
/// it finds none, and reports the directory. A starting broker makes two exceptions:
/// </para>
/// <para>
/// While a directory is offline, a replica that may lead is not created, because its records may be in that
/// directory.
/// </para>
/// <para>
/// Old files of a replica that a reassignment is still adding are renamed to -stray.
/// </para>
/// </remarks>
internal sealed class ReplicaLocator(
    NodeContext node, IReadOnlyList<LogDirectory> directories, MoveMarkers markers)
{
    private readonly SortedSet<(Uuid Topic, int Index)> _unplaced = [];    // last search found no directory
    private readonly SortedSet<(Uuid Topic, int Index)> _lost = [];        // known to the controller as lost

    /// <summary>
    /// Whether a reassignment has added the replica, and no directory has been recorded since. Files of the
    /// partition then remain from an earlier assignment, and the startup renames them to "-stray".
    /// </summary>
    public bool MayHaveStaleCopy(PartitionImage image) =>
        DirectoryOf(image) == DirectoryIds.Unassigned
        && image.AddingReplicas.Contains(node.Settings.NodeId.Value)
        && !MayLead(image);

    /// <summary>
    /// Returns the replica's log directory; null if there is none. Other directories are searched too,
    /// because the controller may not know of a completed move. They are not searched if the assigned
    /// directory is offline, because a copy elsewhere may be stale.
    /// </summary>
    public async EngineTask<LogDirectory?> Find(TopicPartition name, Uuid topicId, PartitionImage image)
    {
        var logDir = Named(image);
        var isReplaced = IsReplaced(image);
        var isAnywhere = isReplaced || IsLeftToBroker(image);
        var hasLeft = markers.HasLeft(logDir, topicId, image.Index);
        _unplaced.Remove((topicId, image.Index));
        if (image.IsLost(node.Settings.NodeId.Value))
        {
            logDir = await Holder(name, topicId);
        }
        else if ((directories.Count > 1 || hasLeft) && (isAnywhere || logDir is { IsOffline: false }))
        {
            foreach (var candidate in directories.OrderBy(candidate => candidate != logDir))
            {
                if (!candidate.IsOffline
                    && await PartitionDirectory.TopicOf(candidate.Disk, name.ToString()) == topicId)
                {
                    return candidate;
                }
            }
            logDir = hasLeft ? null : logDir;
        }
        logDir ??= isReplaced ? directories.MinBy(static directory => directory.LogCount)
            : isAnywhere && !MayBeInFailedDirectory(image) ? Choose(topicId, image)
            : null;
        if (logDir is null)
        {
            _unplaced.Add((topicId, image.Index));
        }
        return logDir;
    }

    /// <summary>Whether this offline log may be replaced with an empty log.</summary>
    public bool MayBeRecreated(Partition partition, PartitionImage image) =>
        (IsReplaced(image) && _unplaced.Contains((partition.TopicId, image.Index)))
        || IsCopiedAgain(partition, image)
        || IsLossAccepted(partition.TopicId, image, partition.Log);

    /// <summary>After a possible loss, the damaged log may have records that the leader lacks.</summary>
    public bool IsCopiedAgain(Partition partition, PartitionImage image) =>
        node.Repairs.IsGivenUp(partition.Id) && image is { Loss: null, Isr.Count: > 0 } && IsReplaced(image);

    /// <summary>
    /// Tracks whether this offline log is lost, which means that the metadata assigns it to no online
    /// directory of this broker. Returns true only when the log becomes lost although its files are in an
    /// online log directory.
    /// </summary>
    public bool IsNewlyLost(Uuid topicId, PartitionImage image, PartitionLog log)
    {
        var key = (topicId, image.Index);
        if (Named(image) is { IsOffline: false } || IsLeftToBroker(image))
        {
            _lost.Remove(key);
            return false;
        }
        return _lost.Add(key) && !log.LogDir.IsOffline && !_unplaced.Contains(key);
    }

    /// <summary>Renames all remains of a replica to "-stray" before the replica is recreated.</summary>
    /// <param name="name">The replica's partition.</param>
    /// <param name="topicId">Its topic.</param>
    /// <param name="isCopiedAgain">True if they are needed only until the new replica is in sync.</param>
    public async EngineTask Clear(TopicPartition name, Uuid topicId, bool isCopiedAgain)
    {
        _lost.Remove((topicId, name.Partition));
        while (await Holder(name, topicId) is { } logDir)
        {
            var unique = node.Shard.Random("ids").NextUuid();
            var stray = isCopiedAgain
                ? DirectoryNames.OfReplaced(name.ToString(), unique)
                : DirectoryNames.OfStray(name.ToString(), unique);
            if ((await logDir.Disk.Rename(name.ToString(), stray)).IsOk)
            {
                if (isCopiedAgain)
                {
                    node.Repairs.OnReplaced(new(new(topicId, name.Partition), logDir.Disk.Name, stray));
                }
                node.Shard.Trace.EmitIfListening(new ReplicaSetAside(name, logDir.Disk.Name, stray));
            }
            else
            {
                logDir.Fail($"{logDir.Disk.Name}/{name} cannot be renamed");
            }
        }
    }

    /// <summary>
    /// Returns an online log directory that may have files of the replica; null if there is none.
    /// </summary>
    private async EngineTask<LogDirectory?> Holder(TopicPartition name, Uuid topicId)
    {
        foreach (var logDir in directories)
        {
            if (!logDir.IsOffline && await PartitionDirectory.MayBeOf(logDir.Disk, name.ToString(), topicId))
            {
                return logDir;
            }
        }
        return null;
    }

    /// <summary>
    /// True if the assigned directory no longer exists and other replicas have all committed records, so that
    /// this replica can be copied again. A replica in the ISR or ELR is never replaced, because it may be the
    /// only complete copy and its disk may return.
    /// </summary>
    private bool IsReplaced(PartitionImage image)
    {
        var holders = image.Isr.Concat(image.Elr).ToList();
        return Named(image) is null
            && !IsLeftToBroker(image)
            && directories.All(static directory => !directory.IsOffline)
            && holders.Count > 0
            && !holders.Contains(node.Settings.NodeId.Value);
    }

    /// <summary>
    /// True if an operator accepted the loss of this missing or unusable log. An unclean election has then
    /// made this replica the leader and assigned it an online directory.
    /// </summary>
    private bool IsLossAccepted(Uuid topicId, PartitionImage image, PartitionLog log) =>
        image.IsRecovering
        && image.Leader == node.Settings.NodeId
        && Named(image) is { IsOffline: false } named
        && !markers.HasLeft(named, topicId, image.Index)
        && (log.LogDir.IsOffline
            || _unplaced.Contains((topicId, image.Index))
            || _lost.Contains((topicId, image.Index)));

    /// <summary>
    /// Kafka's controller names no directory for a broker that has several. The broker chooses one and
    /// reports it (KIP-858), so the replica may already have records.
    /// </summary>
    private bool IsLeftToBroker(PartitionImage image) =>
        DirectoryOf(image) == DirectoryIds.Unassigned || DirectoryOf(image) == DirectoryIds.Migrating;

    /// <summary>
    /// A replica that may lead although its broker is still fenced dates from before this startup. An empty
    /// log must not take its place.
    /// </summary>
    private bool MayBeInFailedDirectory(PartitionImage image) =>
        MayLead(image)
        && node.Image.Broker(node.Settings.NodeId) is not { IsFenced: false }
        && directories.Any(static directory => directory.IsOffline);

    private bool MayLead(PartitionImage image) =>
        image.Isr.Concat(image.Elr).Concat(image.LastKnownElr).Contains(node.Settings.NodeId.Value);

    /// <summary>
    /// Prefers the choice of Testbed's controller, which may become active before the report arrives.
    /// </summary>
    private LogDirectory? Choose(Uuid topicId, PartitionImage image)
    {
        var full = directories.Where(static it => it.Room.IsFull).Select(static it => it.Id).ToList();
        var preferred =
            ReplicaHosts.Directory(node.Image, node.Settings.NodeId.Value, topicId, image.Index, full);
        var online = directories.Where(static directory => !directory.IsOffline).ToList();
        var cordoned = node.Image.Broker(node.Settings.NodeId)?.CordonedDirectories ?? [];
        return online.Find(directory => directory.Id == preferred)
            ?? online.MinBy(directory => (cordoned.Contains(directory.Id), directory.LogCount));
    }

    private LogDirectory? Named(PartitionImage image)
    {
        var wanted = DirectoryOf(image);
        return directories.FirstOrDefault(logDir => logDir.Id == wanted);
    }

    private Uuid DirectoryOf(PartitionImage image) => image.DirectoryOf(node.Settings.NodeId.Value);
}
