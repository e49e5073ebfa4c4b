using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Wire;

namespace Testbed.Node.Placement;

/// <summary>
/// Deletes replicas that this node no longer hosts. A directory is renamed at once, and its files are deleted
/// after file.delete.delay.ms, when reads have finished.
/// </summary>
internal sealed class PartitionRemoval : IDeadlineSink<PendingPartitionDeletion>
{
    private readonly NodeContext _node;
    private readonly DeadlineQueue<PendingPartitionDeletion> _pending;

    public PartitionRemoval(NodeContext node)
    {
        _node = node;
        _pending = new DeadlineQueue<PendingPartitionDeletion>(node.Shard, this);
    }

    /// <summary>
    /// Removes a partition that is already out of the node's partition table. Waiting requests fail with
    /// <paramref name="reason"/>.
    /// </summary>
    public async EngineTask Remove(Partition partition, ErrorCode reason)
    {
        partition.BecomeRemoved(reason);
        _node.Repairs.OnLogGone(partition.Id);

        // A later topic with this name must not look as if it had lost its records.
        if (partition.Log.LogDir.RecoveryPoints.Of(partition.Name) > Offset.Zero)
        {
            partition.Log.LogDir.RecoveryPoints.Set(partition.Name, Offset.Zero);
        }
        await ScheduleDeletion(partition.Log);
    }

    /// <summary>
    /// Stops new reads, renames the directory and schedules its deletion. If the rename fails, takes the log
    /// directory offline and returns false.
    /// </summary>
    public async EngineTask<bool> ScheduleDeletion(PartitionLog log)
    {
        await log.Retire();
        var disk = log.Disk;
        var unique = _node.Shard.Random("ids").NextUuid();
        var away = DirectoryNames.OfDeleted(log.Directory, unique);
        var renamed = await disk.Rename(log.Directory, away);

        // NotFound is no error, because the disk may have been replaced.
        var isAway = renamed.Status is IoStatus.Ok or IoStatus.NotFound;
        if (!isAway)
        {
            // The partition directory stays. A later startup finds that it belongs to no replica in this log
            // directory, and renames it to "-stray".
            log.LogDir.Fail($"{disk.Name}/{log.Directory} cannot be renamed");
        }
        _pending.Add(
            _node.Shard.Now.PlusMs(log.Settings.FileDeleteDelayMs),
            new PendingPartitionDeletion(disk, renamed.IsOk ? away : null, log));
        return isAway;
    }

    /// <summary>Deletes the removed replicas without their delay.</summary>
    public void DeleteNow() => _pending.ExpireAll();

    public void OnDeadline(PendingPartitionDeletion row) => _ = CloseAndDelete(row);

    /// <summary>Deletes a directory's files and then the directory.</summary>
    public static async EngineTask Delete(IDisk disk, string directory)
    {
        var listing = await disk.List(directory);
        foreach (var name in listing.Names)
        {
            await disk.Delete($"{directory}/{name}");
        }
        await disk.Delete(directory);
    }

    private static async EngineTask CloseAndDelete(PendingPartitionDeletion pending)
    {
        await pending.Log.Close();
        if (pending.Directory is { } directory)
        {
            await Delete(pending.Disk, directory);
        }
    }
}

/// <summary>
/// A removed partition whose files are kept until running reads finish. <paramref name="Directory"/> is null
/// if the rename failed; the files are then not deleted.
/// </summary>
internal sealed record PendingPartitionDeletion(IDisk Disk, string? Directory, PartitionLog Log);
