using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Authorization;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Node.Settings;
using Testbed.Node.Tiers;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests;

/// <summary>
/// Reads the partitions of one fetch, and stores the records and offsets, or an error, in each
/// <see cref="FetchPart"/>.
/// </summary>
/// <param name="node">The node whose replicas are read.</param>
/// <param name="request">The fetch request.</param>
/// <param name="access">The sender and the API version of the request.</param>
/// <param name="context">The partitions to read.</param>
/// <param name="bytesMax">The size limit for the records of all partitions together.</param>
internal sealed class FetchReading(
    NodeContext node, FetchRequest request, RequestAccess access, FetchContext context, long bytesMax)
{
    private const short FirstVersionOfFollowers = 11;    // consumers may fetch from followers (KIP-392)

    private readonly int _replica = Math.Max(request.ReplicaId, request.ReplicaState.ReplicaId);
    private readonly Instant _beganAt = node.Shard.Now;
    private RemoteDemand _demand;
    private bool _hasLostSegment;    // a segment was replaced or deleted during the last read
    private bool _hasInsisted;    // the next read will find the queued block, and wait for its download

    /// <summary>True if a follower sent the fetch, false for a consumer.</summary>
    public bool IsReplica => _replica >= 0;

    /// <summary>True to read only the offsets, because the consumer's quota is overdrawn.</summary>
    public bool IsOverQuota { get; init; }

    public bool IsReadCommitted => !IsReplica && request.IsolationLevel == IsolationLevels.ReadCommitted;

    /// <summary>
    /// True if the last read returned records of a segment other than the active one. The response then does
    /// not wait for MinBytes, because a read covers only one segment and new records go to the active one.
    /// </summary>
    public bool HasOlderSegment { get; private set; }

    /// <summary>
    /// Reports a follower's fetch offsets to the partitions whose logs do not diverge, which may advance
    /// their high watermarks. Call it once, before the first read. Returns true for a follower, in which case
    /// it has also called <see cref="Resolve"/> for every partition.
    /// </summary>
    public bool Report()
    {
        if (!IsReplica)
        {
            return false;
        }
        for (var i = 0; i < context.Parts.Count; i++)
        {
            var part = context.Parts[i];
            Resolve(part);
            if (part is { Error: ErrorCode.None, Diverging: null })
            {
                var (from, start) = (new Offset(part.Spec.FetchOffset), new Offset(part.Spec.LogStartOffset));
                part.Partition!.Leading?.OnRoomReported(_replica, from, part.Spec.LacksRoom);
                part.Partition!.OnFetched(_replica, request.ReplicaState.ReplicaEpoch, from, start);
                part.Partition.OnCompacted(_replica, new Offset(part.Spec.CompactedEnd));
            }
        }
        return true;
    }

    /// <summary>Whether the follower lacks written records. Valid after <see cref="Report"/>.</summary>
    public bool HasRecordsForFollower() => context.Parts.Exists(static part =>
        part is { Error: ErrorCode.None, Diverging: null, Partition.Log: var log }
        && part.Spec.FetchOffset < log.WrittenEnd.Value);

    /// <summary>
    /// Reads all partitions, and returns the bytes that count toward MinBytes. As in Kafka, a batch that fits
    /// only in part counts up to the size limit. Otherwise a fetch whose MinBytes equals its limit would wait
    /// for all of MaxWaitMs, because batches seldom end at the limit.
    /// </summary>
    /// <param name="isChecked">True if <see cref="Report"/> has run in the same unit of work.</param>
    public async EngineTask<long> Run(bool isChecked)
    {
        var bytes = 0L;
        var partialBytes = 0L;
        (HasOlderSegment, _hasLostSegment) = (false, false);
        _demand = default;
        for (var i = 0; i < context.Parts.Count; i++)
        {
            var part = context.Parts[i];
            if (!isChecked)
            {
                Resolve(part);
            }
            if (part.Error != ErrorCode.None)
            {
                continue;
            }
            Describe(part);
            if (!part.HasRecordsToRead || IsOverQuota)
            {
                continue;
            }
            var throttle = IsReplica ? Throttle(part.Partition!, _replica) : null;
            if (throttle is { IsExceeded: true })
            {
                continue;
            }
            var limit = (int)Math.Clamp(bytesMax - bytes, 0, part.Spec.MaxBytes < 0 ? 0 : part.Spec.MaxBytes);
            var from = new Offset(part.Spec.FetchOffset);
            part.ReadUnder = part.Partition!.Leading;
            var log = part.Partition.Log;
            if (from < log.StartOffset && ReadRemote(part, limit, bytes))
            {
                bytes += part.Records.SizeBytes;
                continue;
            }
            isChecked = false;    // partitions may change during the await below
            from = Offset.Max(from, log.StartOffset);
            var slice = await log.Read(from, part.Bound, limit, atLeastOne: bytes == 0);
            if (slice.Status != IoStatus.Ok)
            {
                part.Fail(slice.Damage is null ? ReadErrors.Of(log)
                    : node.Repairs.IsHelpNear(part.Partition.Id, node.Shard.Now) ? ErrorCode.KafkaStorageError
                    : ErrorCode.CorruptMessage);
                continue;
            }
            part.Take(slice);
            throttle?.Spend(slice.SizeBytes);
            if (await FindAborted(part, from, slice))
            {
                bytes += slice.SizeBytes;
                partialBytes += slice.IsLimited ? Math.Max(0, limit - slice.SizeBytes) : 0;
                HasOlderSegment |= slice.IsInOlderSegment;
            }
        }
        _hasInsisted = _demand.TryInsist();
        return bytes + partialBytes;
    }

    /// <summary>Whether a readable end, a segment or a remote block has changed since the read.</summary>
    public bool HasMoved()
    {
        foreach (var part in context.Parts)
        {
            if (part is { Error: ErrorCode.None, Partition: not null }
                && (Bound(part.Partition) != part.Bound
                    || part.Awaited?.NewsCount != part.Awaited?.Reads.NewsCount))
            {
                return true;
            }
        }
        return _hasInsisted || _hasLostSegment;
    }

    /// <summary>
    /// Call before the response. Fails the partitions that have waited in vain for a dead store. An earlier
    /// error would end the wait, and the client would fetch again without a pause.
    /// </summary>
    public void FailStalled()
    {
        foreach (var part in context.Parts)
        {
            if (part.Awaited?.Reads.IsStalled(new Offset(part.Spec.FetchOffset), _beganAt) == true)
            {
                node.Shard.Trace.Mark("tier-read-stalled");
                part.Release();
                part.Fail(ErrorCode.KafkaStorageError);
            }
        }
    }

    /// <summary>Returns false if the partition's next record is a local one.</summary>
    private bool ReadRemote(FetchPart part, int limit, long usedBytes)
    {
        // Unlike the records of files, these count toward the memory of the response.
        limit = (int)Math.Clamp((node.Shard.Memory.ResponseBytes / 2) - usedBytes, 0, limit);
        var reads = node.Tiers.Of(part.Partition!)!.Reads;
        if (reads.Read(new Offset(part.Spec.FetchOffset), part.Bound, limit, usedBytes == 0) is not { } slice)
        {
            return false;
        }
        _demand.Add(slice);
        if (TierReads.ErrorOf(slice.Status) is not ErrorCode.None and var error)
        {
            part.Fail(error);
            return true;
        }
        part.Take(slice);
        part.Aborted = IsReadCommitted ? slice.Aborted : [];
        part.Awaited = slice.Status == RemoteStatus.Ok ? null : (reads, reads.NewsCount);
        HasOlderSegment |= slice.Status == RemoteStatus.Ok;
        return true;
    }

    /// <summary>
    /// Looks up the aborted transactions for a read_committed fetch. If a transaction index cannot be read,
    /// sets the partition's error. Returns false if the response has no records of the partition.
    /// </summary>
    private async EngineTask<bool> FindAborted(FetchPart part, Offset from, LogSlice slice)
    {
        if (!IsReadCommitted || slice.SizeBytes == 0)
        {
            return true;
        }
        var end = Offset.Min(slice.UpperBound, part.Bound);
        var log = part.Partition!.Log;
        var aborted = await log.AbortedTransactions(from, end);
        if (!log.StillHas(slice))
        {
            // The entries for these records may have left with their segment, so the read is repeated.
            part.Take(LogSlice.Nothing);
            _hasLostSegment = true;
            return false;
        }
        if (aborted is not null)
        {
            part.Aborted = aborted;
            return true;
        }
        part.Release();
        part.Fail(ReadErrors.Of(log));
        return false;
    }

    /// <summary>Looks up the local replica again, and sets the error or the diverging epoch.</summary>
    private void Resolve(FetchPart part)
    {
        part.Reset();
        var (topic, topicId, index) = part.Key;
        if (!IsReplica && !OwnClients.IsRepair(access) && node.IsDenied(access, topic, topicId))
        {
            part.Fail(ErrorCode.TopicAuthorizationFailed);
            return;
        }
        var isById = access.Version >= FetchSessions.FirstVersionWithTopicIds;
        part.Partition = node.Find(topic, isById ? topicId : null, index, out var error);
        if (part.Partition is { } partition)
        {
            part.ChangeCount = partition.Resting.OnRead();
            error = CheckRole(partition, part.Spec.CurrentLeaderEpoch);
            if (error == ErrorCode.None)
            {
                error = FindDivergence(part, partition.Log);
            }
            if (error == ErrorCode.None && part.Diverging is null)
            {
                error = CheckRange(partition, new Offset(part.Spec.FetchOffset));
            }
        }
        if (error != ErrorCode.None)
        {
            part.Fail(error);
        }
    }

    private ErrorCode CheckRole(Partition partition, int clientEpoch) =>
        IsReplica && !IsFollower(partition) ? ErrorCode.NotLeaderOrFollower
        : !IsReplica && access.Version >= FirstVersionOfFollowers ? partition.CheckReplica(clientEpoch)
        : partition.CheckLeader(clientEpoch);

    /// <summary>
    /// Sets <see cref="FetchPart.Diverging"/> to the client's truncation point: the end of the largest epoch
    /// that both logs may share (KIP-595). Leaves it null if the client's log is a prefix of the local log,
    /// or the request has no LastFetchedEpoch. Returns OFFSET_OUT_OF_RANGE if the local log has no end offset
    /// for LastFetchedEpoch.
    /// </summary>
    private ErrorCode FindDivergence(FetchPart part, PartitionLog log)
    {
        var lastFetched = part.Spec.LastFetchedEpoch;
        if (lastFetched < 0)
        {
            return ErrorCode.None;
        }
        var epoch = new LeaderEpoch(lastFetched);
        var epochs = IsReplica ? log.Epochs : node.Tiers.EpochsFrom(part.Partition!, epoch);
        var end = epochs.EndOffsetForEpoch(epoch, log.EndOffset);
        if (end.Epoch == LeaderEpoch.None)
        {
            return ErrorCode.OffsetOutOfRange;
        }
        if (lastFetched < log.Epochs.Starts[0].Epoch.Value && end.Start == log.StartOffset
            && end.Start > Offset.Zero && MayLackCommitted(part.Partition!))
        {
            // The follower's epoch ended somewhere among the deleted records. Its records after that point
            // would leave wrong producer state. From below the log start offset, it restarts its log.
            node.Shard.Trace.Mark("follower-epoch-deleted");
            end = end with { Start = end.Start - 1 };
        }
        if (end.Epoch.Value < lastFetched || end.Start.Value < part.Spec.FetchOffset)
        {
            part.Diverging = new FetchResponseEpochEndOffset
            {
                Epoch = end.Epoch.Value,
                EndOffset = end.Start.Value,
            };
        }
        return ErrorCode.None;
    }

    private bool MayLackCommitted(Partition partition) =>
        IsReplica && partition.Leading!.IsUnproven(_replica)
        && node.ImageOf(partition) is { } image
        && !image.Isr.Contains(_replica) && !image.Elr.Contains(_replica);

    /// <summary>Sets the partition's offsets and preferred read replica for the response.</summary>
    private void Describe(FetchPart part)
    {
        var partition = part.Partition!;
        part.HighWatermark = partition.HighWatermark.Value;
        part.LastStableOffset = partition.LastStableOffset.Value;
        part.LogStartOffset = StartOf(partition).Value;
        part.CompactedByAll = IsReplica ? partition.AdvanceCompactedByAll().Value : -1;
        part.Bound = Bound(partition);
        part.PreferredReplica = IsReplica
            ? -1
            : NearestReplica(partition, request.RackId, new Offset(part.Spec.FetchOffset));
    }

    /// <summary>
    /// Whether the sender is an assigned replica whose broker epoch is not stale. A broker that restarted
    /// after sending this fetch may have lost records (KIP-903).
    /// </summary>
    private bool IsFollower(Partition partition) =>
        partition.Leading?.IsAssigned(_replica) == true
        && !IsStaleBrokerEpoch(_replica, request.ReplicaState.ReplicaEpoch);

    /// <summary>Only the leader reads the object store, so a follower sends the consumer there.</summary>
    private ErrorCode CheckRange(Partition partition, Offset from)
    {
        if (from >= partition.Log.StartOffset)
        {
            return from <= partition.Log.EndOffset ? ErrorCode.None : ErrorCode.OffsetOutOfRange;
        }
        return from < Offset.Max(Offset.Zero, StartOf(partition)) ? ErrorCode.OffsetOutOfRange
            : partition.IsLeader && !partition.IsRemoved ? ErrorCode.None
            : ErrorCode.NotLeaderOrFollower;
    }

    /// <summary>A follower copies only the local log.</summary>
    private Offset StartOf(Partition partition) =>
        IsReplica ? partition.Log.StartOffset : node.Tiers.StartOf(partition);

    private Offset Bound(Partition partition) =>
        IsReplica ? partition.Log.WrittenEnd
        : IsReadCommitted ? partition.LastStableOffset
        : partition.HighWatermark;

    /// <summary>
    /// Whether the broker has registered again since this broker epoch. False for epoch -1.
    /// </summary>
    private bool IsStaleBrokerEpoch(int broker, long epoch)
    {
        if (epoch < 0 || node.Image.Broker(new NodeId(broker)) is not { } known || known.Epoch <= epoch)
        {
            return false;
        }
        node.Shard.Trace.Mark("fetch-of-old-broker-refused");
        return true;
    }

    /// <summary>Returns the throttle that applies to this follower, or null if it is not throttled.</summary>
    private ReplicationThrottle? Throttle(Partition partition, int replica) =>
        partition.Settings.ThrottledLeaders.Contains(partition.Name.Partition, node.Settings.NodeId)
        && partition.Leading?.Assignment.Isr.Contains(replica) == false
            ? node.LeaderThrottle
            : null;

    /// <summary>
    /// Chooses a replica in the consumer's rack (KIP-392), as RackAwareReplicaSelector does: the in-sync
    /// replica with the longest log that has the offset. Returns -1 if no follower is closer than the leader.
    /// </summary>
    private int NearestReplica(Partition partition, string rack, Offset from)
    {
        if (rack.Length == 0
            || rack == node.Settings.Rack
            || partition.Leading is not { } leading
            || node.Settings.Values.Get(Setting.Replica.SelectorClass) != ReplicaSelector.NearestRack)
        {
            return -1;
        }
        var nearest = leading.Followers
            .Where(follower => leading.Assignment.Isr.Contains(follower.Broker)
                && follower.LogStart <= from
                && follower.End >= from
                && node.Image.Broker(new NodeId(follower.Broker)) is { IsActive: true } broker
                && broker.Rack == rack)
            .MaxBy(static follower => follower.End.Value);
        return nearest?.Broker ?? -1;
    }
}
