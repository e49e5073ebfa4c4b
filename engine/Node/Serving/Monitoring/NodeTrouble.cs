using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Controller;
using Testbed.Node.Replication;

namespace Testbed.Node.Serving;

/// <summary>A problem that only the node itself can see. `testbed health` and the metrics show it.</summary>
/// <param name="Kind">A stable name for scripts.</param>
/// <param name="Subject">The partition or the directory.</param>
/// <param name="Words">A sentence that states the problem. It stays the same while the problem lasts.</param>
/// <param name="Fix">The advice.</param>
internal sealed record NodeTrouble(string Kind, string Subject, string Words, string Fix)
{
    public const string ReplicaOffline = "replica-offline";
    public const string ReplicaLacksRoom = "replica-lacks-room";
    public const string ClientsRefused = "clients-refused";
    public const string TaskStopped = "task-stopped";
    public const string DiskFull = "disk-full";
    public const string DiskAlmostFull = "disk-almost-full";
    public const string DirectoryOffline = "directory-offline";
    public const string StoreFailing = "store-failing";
    public const string StoreSlow = "store-slow";
    public const string StoreConflict = "store-conflict";
    public const string StoreCopying = "store-copying";
    public const string ObjectDamaged = "object-damaged";
    public const string DeadLettersBlocked = "dead-letters-blocked";
    public const string RecordsDropped = "records-dropped";
    public const string LoginFailing = "login-failing";
    public const string CertificateExpired = "certificate-expired";
    public const string CertificateExpiring = "certificate-expiring";
    public const string RestartBlocked = "restart-blocked";
    public const string PossibleLoss = "possible-loss";
    public const string SchemaSkipped = "schema-skipped";
    public const string ReplicasDiffer = "replicas-differ";
    public const string DamagedFile = "damaged-file";
    public const string Repaired = "repaired";
    public const string RecordsTruncated = "records-truncated";
    public const string DiskSlow = "disk-slow";
    public const string BrokerDemoted = "broker-demoted";
    public const string WithoutEffect = "without-effect";

    public const string MakeRoom = "Lower the retention of topics, move replicas away, or enlarge the disk";
    public const string CheckDisks = "Check the broker's disks and its log";

    /// <summary>The other node that a trial login has failed at; otherwise None.</summary>
    public NodeId Peer { get; init; } = NodeId.None;

    /// <summary>
    /// Whether a health check is told of it. A certificate that is still valid must not fail a script, and
    /// neither must a repair or a drop, which only a check that asks for them takes as warnings.
    /// </summary>
    public bool IsTold(bool wantsRepairs) => Kind != CertificateExpiring
        && (Kind is not (Repaired or RecordsDropped or RecordsTruncated) || wantsRepairs);

    /// <summary>Measures the disks, so that an idle node also notices a full one.</summary>
    public static IEnumerable<NodeTrouble> OfDisks(IEnumerable<LogDirectory> directories) =>
        directories.Select(OfDisk).OfType<NodeTrouble>();

    /// <summary>A stall counts later than for a demotion, because a short one needs no operator.</summary>
    public static IEnumerable<NodeTrouble> OfSickness(
        IEnumerable<LogDirectory> directories, IEnumerable<Demotion> demotions)
    {
        const long StallMs = 5_000;
        foreach (var directory in directories.Where(static it => !it.IsOffline))
        {
            var (path, waits) = (directory.Disk.Name, directory.Waits);
            if (waits.OldestMs >= StallMs || waits.Slowness.Level == SlownessLevel.Slow)
            {
                yield return new(DiskSlow, path,
                    $"writes wait for the disk of {path}, which is stalled or slow", CheckDisks);
            }
        }
        foreach (var demotion in demotions)
        {
            yield return new(BrokerDemoted, $"{demotion.Broker}", demotion.Words, demotion.Fix);
        }
    }

    /// <summary>A repair stays visible for a month, so that a disk which needs one each week shows.</summary>
    public static IEnumerable<NodeTrouble> OfRepairs(IEnumerable<LogDirectory> directories, long nowMs)
    {
        const long ShownMs = 30L * 24 * 3_600_000;
        foreach (var directory in directories)
        {
            if (directory.Repairs.Latest is { } latest && nowMs - latest.WallMs < ShownMs)
            {
                var count = directory.Repairs.Counts.Sum(static it => it.Value);
                var repairs = count == 1 ? "a repair" : $"{count} repairs, of which the last was";
                yield return new(
                    Repaired,
                    directory.Disk.Name,
                    $"the log directory {directory.Disk.Name} has had {repairs}: {latest.Words}",
                    latest.Kind == RepairKinds.Manifest
                        ? "Check the object store"
                        : "Check that disk, and replace it if this happens again");
            }
        }
    }

    /// <summary>Returns one trouble for each file of <see cref="DroppedRecords"/>.</summary>
    public static IEnumerable<NodeTrouble> OfDropped(IEnumerable<Partition> partitions) =>
        from partition in partitions
        from file in partition.Log.Dropped.Files
        select new NodeTrouble(
            RecordsTruncated,
            $"{partition.Name}",
            $"the replica {partition.Name} has truncated records that may have been acknowledged, and keeps "
                + $"them in {file}",
            $"Print them with `testbed log dump --records {partition.Log.Disk.Name}/"
                + $"{partition.Log.Directory}/{file}` on that broker, and send again what is missing");

    /// <summary>Returns the followers that cannot catch up before their disks have room.</summary>
    public static IEnumerable<NodeTrouble> OfFullFollowers(IEnumerable<Partition> partitions) => partitions
        .Where(static it => it is { HasRefusedCopies: true, IsLeader: false, Log.LogDir.Room.IsFull: true })
        .Select(static it => new NodeTrouble(
            ReplicaLacksRoom, $"{it.Name}", $"the replica {it.Name} has no room to catch up", MakeRoom));

    /// <summary>A reason may end with advice of its own, which the fix would repeat.</summary>
    public static NodeTrouble OfOfflineDirectory(string path, string reason) => new(
        DirectoryOffline,
        path,
        $"the log directory {path} is offline: {reason.Split("; ")[0]}",
        "Repair or mount the disk, or free some space or inodes, and restart the node");

    private static NodeTrouble? OfDisk(LogDirectory directory)
    {
        var (path, room) = (directory.Disk.Name, directory.Room);
        if (directory.OfflineReason is { } reason)
        {
            return OfOfflineDirectory(path, reason);
        }
        if (!room.Admits(SpaceUse.Records))
        {
            var refused = room.Admits(SpaceUse.State) ? "records" : "records and offset commits";
            var words = $"the log directory {path} is full, and refuses {refused}";
            return new(DiskFull, path, words, $"{MakeRoom}. Writes then resume by themselves");
        }
        return room.IsAlmostFull
            ? new(DiskAlmostFull, path, $"the log directory {path} is almost full", MakeRoom)
            : null;
    }
}
