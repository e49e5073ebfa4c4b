using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Replication;
using Testbed.Node.Tiers;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests;

/// <summary>One partition of a running fetch: the request's parameters and the result of the read.</summary>
internal sealed class FetchPart(FetchKey key, FetchSpec spec)
{
    private LogSlice _slice;
    private RemoteSlice? _remote;

    public FetchKey Key { get; } = key;

    /// <summary>The partition's entry in the fetch session, or null without a session.</summary>
    internal FetchSessionEntry? SessionEntry { get; init; }

    public FetchSpec Spec { get; } = spec;

    /// <summary>The local replica, or null if this node has none.</summary>
    public Partition? Partition
    {
        get;
        set
        {
            field = value;
            WasKnown |= value is not null;
        }
    }

    /// <summary>True if the local replica existed at any time during this fetch.</summary>
    public bool WasKnown { get; private set; }

    public ErrorCode Error { get; set; }

    public long HighWatermark { get; set; } = -1;

    public long LastStableOffset { get; set; } = -1;

    public long LogStartOffset { get; set; } = -1;

    /// <summary>The node id of a closer replica that the consumer should fetch from, or -1.</summary>
    public int PreferredReplica { get; set; } = -1;

    /// <summary>The offset below which all replicas have compacted their logs; -1 for consumers.</summary>
    public long CompactedByAll { get; set; } = -1;

    /// <summary>The client may read below this offset. Valid only when there is no error.</summary>
    public Offset Bound { get; set; }

    public RecordData Records { get; set; } = RecordData.Empty;

    /// <summary>
    /// The aborted transactions in <see cref="Records"/>, which read_committed consumers skip.
    /// </summary>
    public IReadOnlyList<AbortedTransaction> Aborted { get; set; } = [];

    /// <summary>
    /// The epoch and offset at which the client's log diverges from the local log. If set, no records are
    /// sent.
    /// </summary>
    public FetchResponseEpochEndOffset? Diverging { get; set; }

    /// <summary>The leader state at the time of the read, or null if this node was a follower.</summary>
    public LeaderCore? ReadUnder { get; set; }

    /// <summary>
    /// Replaces the records with NOT_LEADER_OR_FOLLOWER if they may have been truncated. A leader change can
    /// truncate the log while other partitions of the fetch are being read.
    /// </summary>
    public void DropIfTruncated()
    {
        var range = _slice.Range;
        if (_slice.SizeBytes > 0
            && (Partition?.Leading != ReadUnder || range.Offset + range.Count > range.File.Length))
        {
            Release();
            Fail(ErrorCode.NotLeaderOrFollower);
        }
    }

    /// <summary>Clears the result before the partition is read again.</summary>
    public void Reset()
    {
        Release();
        Fail(ErrorCode.None);
    }

    /// <summary>Makes the part like a new one, for another fetch.</summary>
    internal void Clear()
    {
        Reset();
        (Partition, ReadUnder, WasKnown) = (null, null, false);
    }

    /// <summary>
    /// Sets the records of the response. Their segment file stays open until they are sent.
    /// </summary>
    public void Take(in LogSlice slice)
    {
        Release();
        _slice = slice;
        Records = slice.SizeBytes > 0 ? RecordData.Of(slice.Range) : RecordData.Empty;
    }

    /// <summary>Unpins the segment after the records were passed to the connection or discarded.</summary>
    public void Release()
    {
        _slice.Release();
        _slice = default;
        _remote?.Release();
        _remote = null;
    }

    /// <summary>Sets records from the object store. The response gets a copy of them.</summary>
    internal void Take(RemoteSlice slice)
    {
        Release();
        _remote = slice;
        Records = RecordData.Copied(slice.Records);
    }

    public void Fail(ErrorCode error)
    {
        Error = error;
        Awaited = null;
        Records = RecordData.Empty;
        Aborted = [];
        HighWatermark = -1;
        LastStableOffset = -1;
        LogStartOffset = -1;
        CompactedByAll = -1;
        PreferredReplica = -1;
        Diverging = null;
    }

    /// <summary>
    /// Whether a follower's epoch ends among compacted records, so that its known end may be too high.
    /// </summary>
    private bool MayLackEpochStart => CompactedByAll >= 0
        && Spec.FetchOffset < HighWatermark
        && Spec.LastFetchedEpoch >= 0
        && Partition is { Log: var log }
        && Spec.LastFetchedEpoch < log.Epochs.Latest.Value
        && Spec.FetchOffset <= log.LogDir.GapsEnd(log.Partition).Value;

    /// <summary>The age of the records, for a follower that is catching up; otherwise 0.</summary>
    private long WriteAgeMs => CompactedByAll >= 0 && Spec.FetchOffset < HighWatermark
        && _slice is { SizeBytes: > 0, Pin: { } pin } && Partition is { Log: var log }
            ? WriteTimes.AgeMsOf(log.Store, pin.Segment)
            : 0;

    /// <summary>Set if the last read found the records in the object store, but not in memory.</summary>
    internal (TierReads Reads, long NewsCount)? Awaited { get; set; }

    /// <summary>Whether an open transaction hid committed records at the last read.</summary>
    public bool HasHiddenRecords => LastStableOffset < HighWatermark;

    /// <summary>Whether the client had all records at the last read, and all were committed.</summary>
    internal bool IsIdle => Spec.FetchOffset == Bound.Value && HighWatermark == Bound.Value;

    internal bool IsOfCurrentEpoch => Spec.CurrentLeaderEpoch == Partition?.Epoch.Value;

    /// <summary>The partition's <see cref="RestingReaders.ChangeCount"/> before the last read.</summary>
    internal long ChangeCount { get; set; }

    /// <summary>Whether the last read found nothing to do, and the partition has not changed since.</summary>
    internal bool IsSettled => IsIdle && ChangeCount == Partition?.Resting.ChangeCount;

    public bool HasRecordsToRead =>
        Diverging is null && PreferredReplica < 0 && Spec.FetchOffset < Bound.Value;

    /// <summary>
    /// True if the response must not wait for records, because the client must act on an error, a diverging
    /// epoch or a preferred replica.
    /// </summary>
    public bool IsUrgent =>
        Diverging is not null
        || PreferredReplica >= 0
        || Error is not (ErrorCode.None or ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId);

    public FetchResponsePartitionData ToResponse() => new()
    {
        PartitionIndex = Key.Partition,
        ErrorCode = Error,
        HighWatermark = HighWatermark,
        LastStableOffset = LastStableOffset,
        LogStartOffset = LogStartOffset,
        CompactedByAll = CompactedByAll,
        MayLackEpochStart = MayLackEpochStart,
        WriteAgeMs = WriteAgeMs,
        HasEarlyAcks = CompactedByAll >= 0 && Spec.FetchOffset < Partition?.Leading?.EarlyAckEnd.Value,
        PreferredReadReplica = PreferredReplica,
        DivergingEpoch = Diverging ?? new FetchResponseEpochEndOffset(),
        Records = Records,
    };
}

/// <summary>
/// Identifies a partition in a fetch: by topic id from version 13 on, by topic name before.
/// </summary>
internal readonly record struct FetchKey(string Topic, Uuid TopicId, int Partition) : IComparable<FetchKey>
{
    public bool IsSameTopic(FetchKey other) => Topic == other.Topic && TopicId == other.TopicId;

    public int CompareTo(FetchKey other)
    {
        var byName = string.CompareOrdinal(Topic, other.Topic);
        var byTopic = byName != 0 ? byName : TopicId.CompareTo(other.TopicId);
        return byTopic != 0 ? byTopic : Partition.CompareTo(other.Partition);
    }

    public static bool operator <(FetchKey left, FetchKey right) => left.CompareTo(right) < 0;
    public static bool operator >(FetchKey left, FetchKey right) => left.CompareTo(right) > 0;
    public static bool operator <=(FetchKey left, FetchKey right) => left.CompareTo(right) <= 0;
    public static bool operator >=(FetchKey left, FetchKey right) => left.CompareTo(right) >= 0;
}

/// <summary>The parameters of a fetch request for one partition.</summary>
/// <param name="FetchOffset">The first offset to read.</param>
/// <param name="MaxBytes">The size limit. The first batch of the response may exceed it.</param>
/// <param name="CurrentLeaderEpoch">The leader epoch that the client knows, or -1 (KIP-320).</param>
/// <param name="LastFetchedEpoch">The epoch of the client's last record, or -1 (KIP-595).</param>
/// <param name="CompactedEnd">
/// The offset below which a follower has compacted its log; -1 for consumers.
/// </param>
/// <param name="LogStartOffset">A follower's log start offset; -1 for consumers.</param>
internal readonly record struct FetchSpec(
    long FetchOffset,
    int MaxBytes,
    int CurrentLeaderEpoch,
    int LastFetchedEpoch,
    long LogStartOffset = -1,
    long CompactedEnd = -1)
{
    /// <summary>True if a follower's disk refuses further records.</summary>
    internal bool LacksRoom { get; init; }
}
