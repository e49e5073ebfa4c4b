using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// Sends a member's ShareFetch and ShareAcknowledge requests, and buffers the results. An acknowledgement is
/// never repeated or sent to another broker, because the locks end with the session or the leadership.
/// </summary>
internal sealed class ShareFetcher(
    ClusterClient cluster, ShareOptions options, string memberId, Action onNews)
{
    private const short RenewVersion = 2;    // also the first with a strict record limit

    private readonly BatchDecoder _decoder = new(cluster.Shard.Buffers);
    private readonly List<ClientShareSession> _sessions = [];
    private readonly HashSet<NodeId> _backingOff = [];
    private readonly Queue<SharePoll> _ready = new();
    private readonly SortedDictionary<TopicPartition, ErrorCode> _failed = [];    // since the last commit
    private bool _mayBeStored;
    private bool _isClosing;

    public int? LockDurationMs { get; private set; }

    /// <summary>True if each acknowledgement has its outcome, and a closing member has no sessions.</summary>
    public bool IsSettled =>
        !_sessions.Exists(it => _isClosing || it.HasUnsent || it.InFlight is { Count: > 0 });

    /// <summary>Returns the oldest buffered result. Drops records whose session has ended.</summary>
    public SharePoll Take()
    {
        while (_ready.TryDequeue(out var poll))
        {
            if (poll.Records is not [{ Delivery.Session.IsOver: true }, ..])
            {
                return poll;
            }
        }

        return SharePoll.Nothing;
    }

    /// <summary>Starts a fetch, unless the broker is busy with another request or has just failed.</summary>
    public void Fetch(NodeId node, SortedSet<ShareTarget> targets)
    {
        if (_backingOff.Contains(node))
        {
            return;
        }

        if (_sessions.Find(it => it.Node == node && !it.IsOver) is not { } session)
        {
            _sessions.Add(session = new ClientShareSession(node, memberId, options));
        }

        if (session.InFlight is null && session.CanFetch(targets))
        {
            _ = SendFetch(session, session.BeginFetch(targets));
        }
    }

    /// <summary>
    /// Makes <see cref="Flush"/> fail the acknowledgements of a session that has already ended.
    /// </summary>
    public void Track(ClientShareSession session)
    {
        if (session.IsOver && !_sessions.Contains(session))
        {
            _sessions.Add(session);
        }
    }

    /// <summary>Sends the acknowledgements of each session without a request in flight.</summary>
    public void Flush()
    {
        foreach (var session in _sessions)
        {
            if (session.IsOver)
            {
                session.TakeUnsent().ForEach(it => Report(it, ErrorCode.ShareSessionNotFound));
            }
            else if (session.InFlight is null && (session.HasUnsent || _isClosing))
            {
                _ = SendAcknowledge(session, session.BeginAcknowledge(_isClosing && !session.HasRenewals));
            }
        }

        _sessions.RemoveAll(static it => it.IsOver);
    }

    /// <summary>Sums up the outcomes since the last call.</summary>
    public CommitResult TakeResult()
    {
        var error = IsSettled ? _failed.Values.FirstOrDefault() : ErrorCode.RequestTimedOut;
        var mayBeStored = error != ErrorCode.None && (_mayBeStored || !IsSettled);
        var result = new CommitResult(error, mayBeStored) { Refused = [.. _failed] };
        _failed.Clear();
        _mayBeStored = false;
        return result;
    }

    /// <summary>Makes the next request of each session its last.</summary>
    public void BeginClose()
    {
        _isClosing = true;
        _ready.Clear();
        _decoder.Release();
    }

    private async EngineTask SendFetch(ClientShareSession session, ShareFetchRequest request)
    {
        var terms = Terms(options.FetchWaitMs, options.IsRecordLimitStrict);
        var outcome =
            await cluster.Send<ShareFetchResponse>(session.Node, request, terms, ConnectionLane.LongPoll);
        var (response, readyCount) = (outcome.Response, _ready.Count);
        var error = response?.ErrorCode ?? outcome.Error;
        var hasFailed = error != ErrorCode.None;
        Surface(null, error, response?.ErrorMessage);
        foreach (var topic in _isClosing || hasFailed ? [] : response!.Responses)
        {
            foreach (var data in topic.Partitions)
            {
                if (session.Targets.TryGetValue(new(topic.TopicId, new("", data.PartitionIndex)), out var it))
                {
                    Read(new ShareDelivery(session, it), data, response!);
                    hasFailed |= data.ErrorCode != ErrorCode.None;
                }
            }
        }

        if (hasFailed && _ready.Skip(readyCount).All(static it => it.Records.Count == 0))
        {
            _ = BackOff(session.Node);
        }

        End(session, error, sent => response!.Responses.Where(it => it.TopicId == sent.TopicId)
            .SelectMany(static it => it.Partitions)
            .FirstOrDefault(it => it.PartitionIndex == sent.Partition.Partition)?.AcknowledgeErrorCode);
    }

    private async EngineTask SendAcknowledge(ClientShareSession session, ShareAcknowledgeRequest request)
    {
        // The broker ties the session to the connection of its fetches.
        var outcome = await cluster.Send<ShareAcknowledgeResponse>(
            session.Node, request, Terms(0, request.IsRenewAck), ConnectionLane.LongPoll);
        var response = outcome.Response;
        LockDurationMs = response?.AcquisitionLockTimeoutMs is > 0 and var lockMs ? lockMs : LockDurationMs;
        session.IsOver = request.ShareSessionEpoch < 0;
        End(session, response?.ErrorCode ?? outcome.Error, sent => response!.Responses
            .Where(it => it.TopicId == sent.TopicId).SelectMany(static it => it.Partitions)
            .FirstOrDefault(it => it.PartitionIndex == sent.Partition.Partition)?.ErrorCode);
    }

    private RequestOptions Terms(int waitMs, bool needsRenewVersion) =>
        new(options.RequestTimeoutMs + waitMs, needsRenewVersion ? RenewVersion : default)
        {
            OutlastsThrottling = true,
        };

    private void Read(ShareDelivery delivery, ShareFetchResponsePartitionData data, ShareFetchResponse whole)
    {
        var partition = delivery.Target.Partition;
        if (ProduceVerdicts.IsAboutMetadata(data.ErrorCode) && !TryLearnLeader(partition, data, whole))
        {
            cluster.MarkStale(partition.Topic);
        }

        Surface(partition, data.ErrorCode, data.ErrorMessage);
        if (data.AcquiredRecords.Count == 0)
        {
            return;
        }

        LockDurationMs = whole.AcquisitionLockTimeoutMs;
        var damage = delivery.Read(data, _decoder);
        if (delivery.Records.Count > 0)
        {
            _ready.Enqueue(new SharePoll(partition, ErrorCode.None, delivery.Records));
        }

        if (damage != ErrorCode.None)
        {
            _ready.Enqueue(new SharePoll(partition, damage, []));
        }
    }

    private bool TryLearnLeader(
        TopicPartition partition, ShareFetchResponsePartitionData data, ShareFetchResponse whole) =>
        whole.NodeEndpoints.Find(it => it.NodeId == data.CurrentLeader.LeaderId) is { } at
        && cluster.TryLearnLeader(
            partition, new(at.NodeId), new(data.CurrentLeader.LeaderEpoch), new(at.Host, at.Port));

    /// <summary>Lets a poll return an error, unless a later fetch is likely to succeed.</summary>
    private void Surface(TopicPartition? partition, ErrorCode error, string? message)
    {
        if (error is not (ErrorCode.None or ErrorCode.UnknownServerError or ErrorCode.FencedStateEpoch)
            && !error.IsRetriable())
        {
            _ready.Enqueue(new SharePoll(partition, error, []) { Message = message });
        }
    }

    private void End(ClientShareSession session, ErrorCode error, Func<AcknowledgeResult, ErrorCode?> errorOf)
    {
        foreach (var sent in session.InFlight!)
        {
            Report(sent, error != ErrorCode.None ? error : errorOf(sent) ?? ErrorCode.UnknownServerError);
        }

        session.EndRequest();
        if (error != ErrorCode.None)
        {
            session.IsOver = true;
            foreach (var target in session.Targets)
            {
                cluster.MarkStale(target.Partition.Topic);
            }
        }

        Flush();
        onNews();
    }

    private void Report(AcknowledgeResult sent, ErrorCode error)
    {
        var result = sent with { Error = error };
        _mayBeStored |= error == ErrorCode.None || result.MayBeStored;
        if (error != ErrorCode.None && sent.Ranges.Any(static it => it.Type != AcknowledgeType.Gap))
        {
            _failed.TryAdd(sent.Partition, error);
        }

        options.OnAcknowledged?.Invoke(result);
    }

    private async EngineTask BackOff(NodeId node)
    {
        _backingOff.Add(node);
        await cluster.Shard.Delay(cluster.Options.RetryBackoffMs);
        _backingOff.Remove(node);
        onNews();
    }
}
