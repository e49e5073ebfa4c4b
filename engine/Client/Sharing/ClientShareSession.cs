using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// A member's share session with one broker: its epoch, its partitions and its unsent acknowledgements. It
/// builds the requests, of which only one may be in flight.
/// </summary>
internal sealed class ClientShareSession(NodeId node, string memberId, ShareOptions options)
{
    private const int FinalEpoch = -1;

    private readonly SortedDictionary<ShareTarget, UnsentAcknowledgements> _unsent = [];

    public NodeId Node => node;

    /// <summary>
    /// The epoch of the next request. Only a fetch can have epoch 0, which opens the session.
    /// </summary>
    public int Epoch { get; private set; }

    /// <summary>The partitions that the broker has in the session.</summary>
    public SortedSet<ShareTarget> Targets { get; private set; } = [];

    /// <summary>The acknowledgements of the request in flight; null if there is no request.</summary>
    public List<AcknowledgeResult>? InFlight { get; private set; }

    /// <summary>True once the session is closed or lost. The broker then releases its records.</summary>
    public bool IsOver { get; set; }

    public bool HasUnsent => _unsent.Count > 0;

    public bool HasRenewals => _unsent.Values.Any(static it => it.HasRenewals);

    public void Add(ShareTarget target, AcknowledgedSpan range)
    {
        if (!_unsent.TryGetValue(target, out var unsent))
        {
            _unsent.Add(target, unsent = new());
        }

        unsent.Add(range);
    }

    /// <summary>
    /// A fetch reads each partition that it acknowledges, and reads nothing if it renews locks.
    /// </summary>
    public bool CanFetch(SortedSet<ShareTarget> targets) =>
        !HasRenewals && _unsent.Keys.All(targets.Contains);

    public ShareFetchRequest BeginFetch(SortedSet<ShareTarget> targets)
    {
        var named = targets.Where(it => !Targets.Contains(it) || _unsent.ContainsKey(it)).GroupBy(
            static it => it.TopicId,
            Write,
            static (id, all) => new ShareFetchRequestFetchTopic { TopicId = id, Partitions = [.. all] });
        var forgotten = Targets.Except(targets).GroupBy(
            static it => it.TopicId,
            static it => it.Partition.Partition,
            static (id, all) => new ShareFetchRequestForgottenTopic { TopicId = id, Partitions = [.. all] });
        var request = new ShareFetchRequest
        {
            GroupId = options.GroupId,
            MemberId = memberId,
            ShareSessionEpoch = Epoch,
            MaxWaitMs = options.FetchWaitMs,
            MinBytes = options.FetchBytesMin,
            MaxBytes = options.FetchBytesMax,
            MaxRecords =
                (int)long.Clamp(options.RecordsLeft?.Invoke() ?? int.MaxValue, 1, options.PollRecordsMax),
            BatchSize = options.PollRecordsMax,
            ShareAcquireMode = (sbyte)(options.IsRecordLimitStrict ? 1 : 0),
            Topics = [.. named],
            ForgottenTopicsData = [.. forgotten],
        };
        (Targets, InFlight) = (targets, TakeUnsent());
        return request;
    }

    public ShareAcknowledgeRequest BeginAcknowledge(bool isFinal)
    {
        var hasRenewals = HasRenewals;
        InFlight = TakeUnsent();
        var topics = InFlight.GroupBy(static it => it.TopicId, Write).Select(
            static it =>
                new ShareAcknowledgeRequestAcknowledgeTopic { TopicId = it.Key, Partitions = [.. it] });
        return new ShareAcknowledgeRequest
        {
            GroupId = options.GroupId,
            MemberId = memberId,
            ShareSessionEpoch = isFinal ? FinalEpoch : Epoch,
            IsRenewAck = hasRenewals,
            Topics = [.. topics],
        };
    }

    public void EndRequest() => (InFlight, Epoch) = (null, Epoch == int.MaxValue ? 1 : Epoch + 1);

    public List<AcknowledgeResult> TakeUnsent()
    {
        var taken = new List<AcknowledgeResult>();
        foreach (var (target, unsent) in _unsent)
        {
            taken.Add(new(target.Partition, unsent.ToRanges(), ErrorCode.None) { TopicId = target.TopicId });
        }

        _unsent.Clear();
        return taken;
    }

    private ShareFetchRequestFetchPartition Write(ShareTarget target) => new()
    {
        PartitionIndex = target.Partition.Partition,
        AcknowledgementBatches = (_unsent.GetValueOrDefault(target)?.ToRanges() ?? []).ConvertAll(
            static it => new ShareFetchRequestAcknowledgementBatch
            {
                FirstOffset = it.First.Value,
                LastOffset = it.Last.Value,
                AcknowledgeTypes = [(sbyte)it.Type],
            }),
    };

    private static ShareAcknowledgeRequestAcknowledgePartition Write(AcknowledgeResult sent) => new()
    {
        PartitionIndex = sent.Partition.Partition,
        AcknowledgementBatches =
        [
            .. sent.Ranges.Select(static it => new ShareAcknowledgeRequestAcknowledgementBatch
            {
                FirstOffset = it.First.Value,
                LastOffset = it.Last.Value,
                AcknowledgeTypes = [(sbyte)it.Type],
            }),
        ],
    };
}

/// <summary>
/// A partition with its topic id. The order ignores the topic's name, which responses lack.
/// </summary>
internal readonly record struct ShareTarget(Uuid TopicId, TopicPartition Partition) : IComparable<ShareTarget>
{
    public int CompareTo(ShareTarget other) => TopicId == other.TopicId
        ? Partition.Partition.CompareTo(other.Partition.Partition)
        : TopicId.CompareTo(other.TopicId);
}
