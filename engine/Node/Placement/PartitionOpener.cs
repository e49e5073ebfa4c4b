using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Controller;
using Testbed.Node.Quorum;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Wire;

namespace Testbed.Node.Placement;

/// <summary>
/// Opens the logs of the replicas assigned to this node, several at a time, and reports progress every
/// second. A replica whose directory is unusable is still added to the node, with an offline log.
/// </summary>
internal sealed class PartitionOpener(
    NodeContext node, IReadOnlyList<LogDirectory> directories, MoveMarkers markers) : IWork
{
    private const int ProgressMs = 1_000;
    private const int NewReplicaBytes = 8 * 1024;    // a directory and its partition.metadata

    private readonly ReplicaLocator _locator = new(node, directories, markers);
    private readonly CaseCollisions _twins = new(node);
    private readonly Queue<(TopicImage Topic, PartitionImage Partition)> _waiting = new();
    private readonly SortedSet<Uuid> _deferred = [];    // topics that wait until the broker is unfenced
    private readonly SortedSet<Uuid> _roomless = [];    // topics with a new replica on a full disk
    private int _added;      // partitions queued since startup
    private int _earlierCount;    // partitions opened before the running work began
    private int _running;    // calls of Run that have not completed
    private TimerId? _progress;
    private bool _hasStarted;    // the replicas of the startup are open

    /// <summary>The number of partitions opened since startup.</summary>
    public int Count { get; private set; }

    /// <summary>When the last partition was opened.</summary>
    public Instant ProgressedAt { get; private set; }

    /// <summary>Whether partitions are queued for opening.</summary>
    public bool HasWork => _waiting.Count > 0;

    private bool IsActive => node.Image.Broker(node.Settings.NodeId) is { IsActive: true };

    /// <summary>
    /// Adds the deferred topics to the changed ones once the broker is unfenced. Kafka's controller does not
    /// change their metadata at that point.
    /// </summary>
    public IReadOnlyCollection<Uuid> WithDeferred(IReadOnlyCollection<Uuid> changed)
    {
        if (_deferred.Count == 0 || !IsActive)
        {
            return changed;
        }
        List<Uuid> all = [.. changed, .. _deferred.Except(changed)];
        _deferred.Clear();
        return all;
    }

    /// <summary>
    /// Queues the topic's local replicas that are not open, or that are offline and may be recreated empty.
    /// </summary>
    public void Add(TopicImage topic)
    {
        _deferred.Remove(topic.Id);
        foreach (var partition in node.Image.PartitionsOn(node.Settings.NodeId, topic))
        {
            if (_locator.MayHaveStaleCopy(partition) && !IsActive)
            {
                _deferred.Add(topic.Id);
                continue;
            }
            var open = node.Partitions.Find(topic.Id, partition.Index);
            if (open is null || (open.Log.IsOffline && _locator.MayBeRecreated(open, partition)))
            {
                _waiting.Enqueue((topic, partition));
                _added++;
            }
            else if (open.Log.IsOffline && _locator.IsNewlyLost(topic.Id, partition, open.Log))
            {
                TellOfLost(open.Log);
            }
        }
    }

    public bool LacksRoom(Uuid topicId) => _roomless.Contains(topicId);

    /// <summary>Returns the topics whose new replicas wait for disk space, and forgets them.</summary>
    public List<Uuid> TakeRoomless()
    {
        var topics = _roomless.ToList();
        _roomless.Clear();
        return topics;
    }

    /// <summary>Opens all queued partitions.</summary>
    public async EngineTask Run()
    {
        _running++;
        _progress ??= SetTimer();
        var openers = new List<EngineTask>();
        var count = Math.Min(node.Shard.Knobs.LogsOpenedAtOnce, _waiting.Count);
        for (var i = 0; i < count; i++)
        {
            openers.Add(OpenSome());
        }
        foreach (var opener in openers)
        {
            await opener;
        }
        _running--;
        _hasStarted = true;
        if (_running == 0 && _progress is { } timer)
        {
            node.Shard.Cancel(timer);
            (_progress, _earlierCount) = (null, Count);
        }
    }

    void IWork.Run(long token)
    {
        var examined = directories.Sum(static directory => directory.ExaminedBytes);
        var (openCount, allCount) = (Count - _earlierCount, _added - _earlierCount);
        node.Shard.Trace.Emit(new PartitionsOpening(openCount, allCount, examined));
        _progress = SetTimer();
    }

    private void TellOfLost(PartitionLog log)
    {
        node.Shard.Trace.Mark("node.replica-lost");
        if (node.Shard.Trace.IsListening)
        {
            node.Shard.Trace.Emit(new ReplicaLost(log.Partition, log.Disk.Name, log.Directory));
        }
    }

    private TimerId SetTimer() => node.Shard.SetTimer(node.Shard.Now.PlusMs(ProgressMs), this, 0);

    private async EngineTask OpenSome()
    {
        while (_waiting.TryDequeue(out var next))
        {
            await OpenOne(next.Topic, next.Partition);
        }
    }

    private async EngineTask OpenOne(TopicImage topic, PartitionImage image)
    {
        var name = new TopicPartition(topic.Name, image.Index);
        Invariant.Assert(name.ToString() != MetadataQuorum.Directory);
        if (node.Partitions.Remove(topic.Id, image.Index) is { } lost)
        {
            node.Shard.Trace.Mark("node.lost-replica-anew");
            var isCopiedAgain = _locator.IsCopiedAgain(lost, image);
            lost.BecomeRemoved(ErrorCode.NotLeaderOrFollower);
            await lost.Log.Close();
            await _locator.Clear(name, topic.Id, isCopiedAgain);
            node.Repairs.OnLogGone(lost.Id);
        }
        var settings = node.SettingsOf(topic.Name);
        var logDir = await _locator.Find(name, topic.Id, image);
        if (logDir is { IsOffline: false } && await MustWaitForRoom(logDir, name, topic.Id))
        {
            node.Shard.Trace.Mark("node.replica-waits-for-room");
            _roomless.Add(topic.Id);
            _added--;
            return;
        }
        var end = logDir is { IsOffline: false } ? Partition.KeptEnd(logDir.Disk, name, topic.Id) : null;
        var log = await OpenLog(logDir, name, topic.Id, image, end, settings.Log);
        var partition = new Partition(name, topic.Id, log, end, settings, node.Self);
        if (partition.LacksRecords)
        {
            await log.LogDir.ForgetCompaction(name);
        }
        node.Partitions.Add(partition);
        Count++;
        ProgressedAt = node.Shard.Now;
    }

    /// <summary>A replica whose records have vanished does not wait, because it must report that.</summary>
    private static async EngineTask<bool> MustWaitForRoom(
        LogDirectory logDir, TopicPartition name, Uuid topic) =>
        !logDir.Room.TryTake(SpaceUse.State, NewReplicaBytes)
        && logDir.HighWatermarks.Of(name) == Offset.Zero
        && !await PartitionDirectory.MayBeOf(logDir.Disk, name.ToString(), topic);

    private async EngineTask<PartitionLog> OpenLog(
        LogDirectory? logDir,
        TopicPartition name,
        Uuid topicId,
        PartitionImage image,
        IKeptNumber? end,
        LogSettings settings)
    {
        var directory = name.ToString();
        if (logDir is null)
        {
            var any = directories.FirstOrDefault(static logDir => !logDir.IsOffline) ?? directories[0];
            return Offline(any, "it is in no online log directory");
        }
        if (logDir.OfflineReason is { } failure)
        {
            return Offline(logDir, failure);
        }
        if (logDir.Disk.IgnoresCase && await _twins.FindOwner(logDir, name, topicId) is { } owner)
        {
            node.Shard.Trace.Mark("node.partition-name-taken");
            // Use a placeholder name, so that deleting this partition spares the other topic's directory.
            directory = DirectoryNames.OfNone(directory, topicId);
            return Offline(logDir, $"{logDir.Disk.Name}/{name} belongs to {owner}, because the file system "
                + $"ignores case; move one of the two partitions to another broker");
        }

        // A missing directory gets new checkpoints. After a clean shutdown, the old recovery point shows that
        // the replica has lost records, so that it does not stay an eligible leader.
        var isAfterShutdown = !_hasStarted && node.CleanDirectories.Contains(logDir.Id);
        var savedEnd = isAfterShutdown && image.Replicas.Count > 1 ? logDir.RecoveryPoints.Of(name) : default;
        if (savedEnd > Offset.Zero && await PartitionDirectory.IsOfOther(logDir.Disk, directory, topicId))
        {
            savedEnd = Offset.Zero;    // it belongs to a deleted topic with the same name
        }
        var mayCreate = () => MayBeginEmpty(logDir, name, image, end!);

        // The kept end shows that this very replica was here, so another topic id there is damage.
        var mayReplace = image.Replicas.Count > 1 || end!.Before < 0 || mayCreate();
        var problem =
            await PartitionDirectory.Ensure(node.Shard, logDir, name, topicId, mayCreate, mayReplace);
        if (problem is not null)
        {
            return Offline(logDir, problem);
        }
        var opening = Opening(logDir, name, image);
        opening = opening with
        {
            RecoveryPoint = Offset.Max(opening.RecoveryPoint, savedEnd),
            SyncedEnd = new Offset(end!.SyncedBefore),
            KeptStart = new(logDir.Disk, name, topicId),
        };
        var log = await LogOpener.Open(node.Shard, logDir, directory, name, settings, opening);
        // If the log now starts below its saved start offset, new records will reuse those offsets. Save the
        // lower value; otherwise the next startup would treat these records as deleted.
        if (log.IsOffline
            || log.StartOffset >= opening.StartOffset
            || await logDir.LogStarts.Save(name, log.StartOffset))
        {
            return log;
        }
        await log.Close();
        return Offline(logDir, $"{logDir.Disk.Name} cannot be written");

        PartitionLog Offline(LogDirectory at, string reason) =>
            LogOpener.Offline(node.Shard, at, directory, name, settings, reason);
    }

    /// <summary>
    /// Returns false if the startup misses a partition's only replica, and that may have had records. After a
    /// crash the checkpoints may be outdated, or those of a deleted topic with the same name. The kept end
    /// then shows that this very replica has existed. Any other replica is copied again, with a warning.
    /// </summary>
    private bool MayBeginEmpty(
        LogDirectory logDir, TopicPartition name, PartitionImage image, IKeptNumber end)
    {
        if (_hasStarted || image is { IsRecovering: true, Loss.Cause: LossCause.NoReplica })
        {
            return true;
        }
        var wasUsed = node.CleanDirectories.Contains(logDir.Id)
            ? logDir.RecoveryPoints.Of(name) > Offset.Zero || end.Before > 0
            : end.Before >= 0;
        if (image.Replicas.Count == 1)
        {
            return !wasUsed;
        }
        if (end.Before > 0)
        {
            node.Shard.Trace.EmitIfListening(new ReplicaDirectoryMissing(name, logDir.Disk.Name));
        }
        return true;
    }

    private LogOpening Opening(LogDirectory logDir, TopicPartition name, PartitionImage image) => new()
    {
        StartOffset = logDir.LogStarts.Of(name),
        RecoveryPoint = logDir.RecoveryPoints.Of(name),
        GapsEnd = logDir.GapsEnd(name),
        NeedsGapMarker = true,
        // A clean shutdown does not cover a log that was offline at the time.
        IsClean = node.CleanDirectories.Contains(logDir.Id) && !image.IsLost(node.Settings.NodeId.Value),
        NewestEpoch = image.LeaderEpoch,
        MayLackRecords = image.Replicas.Count > 1,
    };
}
