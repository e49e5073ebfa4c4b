using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Replication;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests.Fetching;

/// <summary>One partition of a fetch while it is worked on, and the answer that becomes of it.</summary>
public sealed class FetchPart(FetchKey key, FetchWish wish)
{
    private LogSlice _slice;

    public FetchKey Key { get; } = key;

    /// <summary>What the session remembers of it; null without a session.</summary>
    internal FetchSessions.SessionPart? Remembered { get; init; }

    public FetchWish Wish { get; } = wish;

    /// <summary>Null when this node does not serve it.</summary>
    public Partition? Partition
    {
        get;
        set
        {
            field = value;
            WasKnown |= value is not null;
        }
    }

    /// <summary>True when the partition was there at some time of this fetch.</summary>
    public bool WasKnown { get; private set; }

    public ErrorCode Error { get; set; }

    public long HighWatermark { get; set; } = -1;

    public long LastStableOffset { get; set; } = -1;

    public long LogStartOffset { get; set; } = -1;

    /// <summary>Whom to ask instead: node id of a replica that is nearer, or -1.</summary>
    public int PreferredReplica { get; set; } = -1;

    /// <summary>What all replicas have compacted; -1 is for clients.</summary>
    public long CompactedByAll { get; set; } = -1;

    /// <summary>The client may read up to here; meaningful when there is no error.</summary>
    public Offset Bound { get; set; }

    public RecordData Records { get; set; } = RecordData.Empty;

    /// <summary>What readers of committed records pass over in <see cref="Records"/>.</summary>
    public IReadOnlyList<AbortedTransaction> Aborted { get; set; } = [];

    /// <summary>Where the client's log and ours part; set instead of records.</summary>
    public FetchResponseEpochEndOffset? Diverging { get; set; }

    /// <summary>Who led when the records were read; null when they are a follower's.</summary>
    public LeaderCore? ReadUnder { get; set; }

    /// <summary>
    /// What was read may have been cut off since, while other partitions were read: a new leader did not have
    /// it.
    /// </summary>
    public void DropWhatMayBeCut()
    {
        var range = _slice.Range;
        if (_slice.SizeBytes > 0
            && (Partition?.Leading != ReadUnder || range.Offset + range.Count > range.File.Length))
        {
            LetGo();
            Fail(ErrorCode.NotLeaderOrFollower);
        }
    }

    /// <summary>Back to nothing known, for another reading.</summary>
    public void Reset()
    {
        LetGo();
        Fail(ErrorCode.None);
    }

    /// <summary>Answers with these records, whose file stays open until they are sent.</summary>
    public void Take(in LogSlice slice)
    {
        LetGo();
        _slice = slice;
        Records = slice.SizeBytes > 0 ? RecordData.Of(slice.Range) : RecordData.Empty;
    }

    /// <summary>The records are with the connection, or of no use any more.</summary>
    public void LetGo()
    {
        _slice.Release();
        _slice = default;
    }

    public void Fail(ErrorCode error)
    {
        Error = error;
        Records = RecordData.Empty;
        Aborted = [];
        HighWatermark = -1;
        LastStableOffset = -1;
        LogStartOffset = -1;
        CompactedByAll = -1;
        PreferredReplica = -1;
        Diverging = null;
    }

    public bool HasRecordsToRead =>
        Diverging is null && PreferredReplica < 0 && Wish.FetchOffset < Bound.Value;

    /// <summary>
    /// A part that does not wait for data: an error the client must act on, or a divergence.
    /// </summary>
    public bool IsUrgent =>
        Diverging is not null
        || PreferredReplica >= 0
        || Error is not (ErrorCode.None or ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId);

    public FetchResponsePartitionData ToAnswer() => new()
    {
        PartitionIndex = Key.Partition,
        ErrorCode = Error,
        HighWatermark = HighWatermark,
        LastStableOffset = LastStableOffset,
        LogStartOffset = LogStartOffset,
        CompactedByAll = CompactedByAll,
        PreferredReadReplica = PreferredReplica,
        DivergingEpoch = Diverging ?? new FetchResponseEpochEndOffset(),
        Records = Records,
    };
}

/// <summary>A partition as a fetch names it: by topic id from version 13 on, by name before.</summary>
public readonly record struct FetchKey(string Topic, Uuid TopicId, int Partition) : IComparable<FetchKey>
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

/// <summary>What a fetch asks of one partition.</summary>
/// <param name="FetchOffset">First offset wanted.</param>
/// <param name="MaxBytes">Most bytes wanted, but for the first batch of the answer.</param>
/// <param name="CurrentLeaderEpoch">Leader epoch the client knows; -1 for none (KIP-320).</param>
/// <param name="LastFetchedEpoch">Epoch of the last record the client has; -1 for none (KIP-595).</param>
/// <param name="CompactedEnd">How far a broker that copies has compacted; -1 for clients.</param>
/// <param name="LogStartOffset">Where the log of a broker that copies begins; -1 for clients.</param>
public readonly record struct FetchWish(
    long FetchOffset,
    int MaxBytes,
    int CurrentLeaderEpoch,
    int LastFetchedEpoch,
    long LogStartOffset = -1,
    long CompactedEnd = -1);
