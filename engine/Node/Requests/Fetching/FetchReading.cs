using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Replication;
using Testbed.Node.Settings;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests.Fetching;

/// <summary>What a fetch finds in its partitions: records, how far they go, or why there are none.</summary>
/// <param name="node">Finds the partitions.</param>
/// <param name="request">The fetch.</param>
/// <param name="version">The fetch's.</param>
/// <param name="context">What it is about.</param>
/// <param name="bytesMax">Of records, in all.</param>
internal sealed class FetchReading(
    NodeContext node, FetchRequest request, short version, FetchContext context, long bytesMax)
{
    private const short FirstVersionOfFollowers = 11;    // from then on clients may read there (KIP-392)

    private readonly int _replica = Math.Max(request.ReplicaId, request.ReplicaState.ReplicaId);
    private bool _hasReported;    // what the replica has was told to the partitions

    /// <summary>A broker asks, to copy; not a consumer.</summary>
    public bool IsReplica => _replica >= 0;

    /// <summary>
    /// The last reading has records of an older segment. Their response is not delayed: records that arrive
    /// meanwhile are in a later segment, and would not be in it.
    /// </summary>
    public bool HasOlderSegment { get; private set; }

    /// <summary>
    /// Reads all partitions, and returns the bytes that count for the minimum of the fetch. As in Kafka, a
    /// batch that fits only in part counts up to the limit. Without that part a fetch whose minimum equals
    /// its limit would wait for its whole time, because batches seldom end at the limit.
    /// </summary>
    public async EngineTask<long> Run()
    {
        var bytes = 0L;
        var cutBytes = 0L;
        HasOlderSegment = false;
        var isChecked = Report();
        foreach (var part in context.Parts)
        {
            if (!isChecked)
            {
                Resolve(part);
            }
            if (part.Error != ErrorCode.None)
            {
                continue;
            }
            Describe(part);
            if (!part.HasRecordsToRead)
            {
                continue;
            }
            var throttle = IsReplica ? Throttle(part.Partition!, _replica) : null;
            if (throttle is { IsExceeded: true })
            {
                continue;
            }
            isChecked = false;    // anything may be otherwise after the reading
            var limit = (int)Math.Clamp(bytesMax - bytes, 0, part.Wish.MaxBytes < 0 ? 0 : part.Wish.MaxBytes);
            var from = new Offset(part.Wish.FetchOffset);
            part.ReadUnder = part.Partition!.Leading;
            var slice = await part.Partition!.Log.Read(from, part.Bound, limit, atLeastOne: bytes == 0);
            if (slice.Status != IoStatus.Ok)
            {
                part.Fail(slice.Damage is null ? ErrorCode.KafkaStorageError : ErrorCode.CorruptMessage);
                continue;
            }
            part.Take(slice);
            throttle?.Spend(slice.SizeBytes);
            if (await FindAborted(part, from, slice))
            {
                bytes += slice.SizeBytes;
                cutBytes += slice.IsCut ? Math.Max(0, limit - slice.SizeBytes) : 0;
                HasOlderSegment |= slice.IsInOlderSegment;
            }
        }
        return bytes + cutBytes;
    }

    /// <summary>True when a partition has got on while another was read from disk.</summary>
    public bool HasMoved()
    {
        foreach (var part in context.Parts)
        {
            if (part is { Error: ErrorCode.None, Partition: not null }
                && Bound(part.Partition) != part.Bound)
            {
                return true;
            }
        }
        return false;
    }

    /// <summary>False when an index cannot be read; then the part has failed.</summary>
    private async EngineTask<bool> FindAborted(FetchPart part, Offset from, LogSlice slice)
    {
        if (request.IsolationLevel != IsolationLevels.ReadCommitted || slice.SizeBytes == 0)
        {
            return true;
        }
        var end = Offset.Min(slice.UpperBound, part.Bound);
        if (await part.Partition!.Log.AbortedTransactions(from, end) is { } aborted)
        {
            part.Aborted = aborted;
            return true;
        }
        part.LetGo();
        part.Fail(ErrorCode.KafkaStorageError);
        return false;
    }

    /// <summary>
    /// A replica has everything before what it asks for, where its log agrees: that may commit something.
    /// True when all partitions were checked for that.
    /// </summary>
    private bool Report()
    {
        if (!IsReplica || _hasReported)
        {
            return false;
        }
        _hasReported = true;
        foreach (var part in context.Parts)
        {
            Resolve(part);
            if (part is { Error: ErrorCode.None, Diverging: null })
            {
                var (from, start) = (new Offset(part.Wish.FetchOffset), new Offset(part.Wish.LogStartOffset));
                part.Partition!.OnFetched(_replica, request.ReplicaState.ReplicaEpoch, from, start);
                part.Partition.OnCompacted(_replica, new Offset(part.Wish.CompactedEnd));
            }
        }
        return true;
    }

    /// <summary>Finds the partition again, and sets the error or the diverging epoch of the part.</summary>
    private void Resolve(FetchPart part)
    {
        part.Reset();
        var (topic, topicId, index) = part.Key;
        part.Partition = node.Find(topic, topicId.IsZero ? null : topicId, index, out var error);
        if (part.Partition is { } partition)
        {
            error = CheckRole(partition, part.Wish.CurrentLeaderEpoch);
            if (error == ErrorCode.None)
            {
                error = FindDivergence(part, partition.Log);
            }
            if (error == ErrorCode.None && part.Diverging is null && !IsInRange(partition, part.Wish))
            {
                error = ErrorCode.OffsetOutOfRange;
            }
        }
        if (error != ErrorCode.None)
        {
            part.Fail(error);
        }
    }

    private ErrorCode CheckRole(Partition partition, int clientEpoch) =>
        IsReplica && !IsFollower(partition) ? ErrorCode.NotLeaderOrFollower
        : !IsReplica && version >= FirstVersionOfFollowers ? partition.CheckReplica(clientEpoch)
        : partition.CheckLeader(clientEpoch);

    /// <summary>
    /// Sets <see cref="FetchPart.Diverging"/> to where the client has to cut back (KIP-595): the end of the largest
    /// epoch both may know. Leaves it null when what the client has is a prefix of our log, or when it does
    /// not say which epoch it has fetched last. OffsetOutOfRange when that epoch is one this log has never
    /// seen.
    /// </summary>
    private static ErrorCode FindDivergence(FetchPart part, PartitionLog log)
    {
        var lastFetched = part.Wish.LastFetchedEpoch;
        if (lastFetched < 0)
        {
            return ErrorCode.None;
        }
        var end = log.Epochs.EndOffsetForEpoch(new LeaderEpoch(lastFetched), log.EndOffset);
        if (end.Epoch == LeaderEpoch.None)
        {
            return ErrorCode.OffsetOutOfRange;
        }
        if (end.Epoch.Value < lastFetched || end.Start.Value < part.Wish.FetchOffset)
        {
            part.Diverging = new FetchResponseEpochEndOffset
            {
                Epoch = end.Epoch.Value,
                EndOffset = end.Start.Value,
            };
        }
        return ErrorCode.None;
    }

    /// <summary>Everything about a part but its records.</summary>
    private void Describe(FetchPart part)
    {
        var partition = part.Partition!;
        part.HighWatermark = partition.HighWatermark.Value;
        part.LastStableOffset = partition.LastStableOffset.Value;
        part.LogStartOffset = partition.Log.StartOffset.Value;
        part.CompactedByAll = IsReplica ? partition.AdvanceCompactedByAll().Value : -1;
        part.Bound = Bound(partition);
        part.PreferredReplica = IsReplica
            ? -1
            : NearestReplica(partition, request.RackId, new Offset(part.Wish.FetchOffset));
    }

    /// <summary>
    /// A broker that was started again may have lost what it had when this fetch left it (KIP-903).
    /// </summary>
    private bool IsFollower(Partition partition) =>
        partition.Leading?.Assignment.Replicas.Contains(_replica) == true
        && !IsOfEarlierLife(_replica, request.ReplicaState.ReplicaEpoch);

    private static bool IsInRange(Partition partition, in FetchWish wish) =>
        wish.FetchOffset >= partition.Log.StartOffset.Value
        && wish.FetchOffset <= partition.Log.EndOffset.Value;

    private Offset Bound(Partition partition) =>
        IsReplica ? partition.Log.WrittenEnd
        : request.IsolationLevel == IsolationLevels.ReadCommitted ? partition.LastStableOffset
        : partition.HighWatermark;

    /// <summary>Whether the broker has registered anew since it had this epoch; -1 is no epoch.</summary>
    private bool IsOfEarlierLife(int broker, long epoch) =>
        epoch >= 0 && node.Image.Broker(new NodeId(broker)) is { } known && known.Epoch > epoch;

    /// <summary>What bounds the copying for this follower; null for nothing.</summary>
    private ReplicationThrottle? Throttle(Partition partition, int replica) =>
        partition.Settings.ThrottledLeaders.Contains(partition.Name.Partition, node.Settings.NodeId)
        && partition.Leading?.Assignment.Isr.Contains(replica) == false
            ? node.LeaderThrottle
            : null;

    /// <summary>
    /// Chooses a replica in the consumer's rack (KIP-392), as RackAwareReplicaSelector does: the in-sync
    /// replica with the longest log that has the offset. Returns -1 when the leader is as near as any.
    /// </summary>
    private int NearestReplica(Partition partition, string rack, Offset from)
    {
        if (rack.Length == 0
            || rack == node.Settings.Rack
            || partition.Leading is not { } leading
            || node.Settings.Values.Text(ReplicaSelector.Setting) != ReplicaSelector.NearestRack)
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
