using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Serving;
using Testbed.Node.Shares;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>Judges one ShareFetch or ShareAcknowledge request by the state at its arrival.</summary>
internal sealed class ShareSessionChecks
{
    private readonly ShareBroker _broker;
    private readonly ShareFetchRequest? _fetch;
    private readonly (string Group, string Member) _id;
    private readonly bool _renews;
    private readonly ImmutableSortedDictionary<string, string> _configs;
    private readonly SortedDictionary<ShareKey, Part> _parts = [];
    private readonly ErrorCode _expected;
    private readonly Instant _arrivedAt;
    private ModelSession? _session;
    private int _requestNumber;

    public ShareSessionChecks(ShareBroker broker, ShareFetchRequest request)
        : this(broker, request.GroupId, request.MemberId, request.IsRenewAck)
    {
        _fetch = request;
        _arrivedAt = broker.Now;
        request.Topics.ForEach(topic => topic.Partitions.ForEach(part => part.AcknowledgementBatches.ForEach(
            it => Add(
                topic.TopicId, part.PartitionIndex, it.FirstOffset, it.LastOffset, it.AcknowledgeTypes))));
        var isInvalid = request.ShareAcquireMode is not (0 or 1)
            || (request.ShareSessionEpoch == 0 && _parts.Count > 0)
            || (_renews
                && (request.MaxWaitMs | request.MinBytes | request.MaxBytes | request.MaxRecords) != 0);
        _expected = isInvalid ? ErrorCode.InvalidRequest : Advance(request.ShareSessionEpoch);
    }

    public ShareSessionChecks(ShareBroker broker, ShareAcknowledgeRequest request)
        : this(broker, request.GroupId, request.MemberId, request.IsRenewAck)
    {
        request.Topics.ForEach(topic => topic.Partitions.ForEach(part => part.AcknowledgementBatches.ForEach(
            it => Add(
                topic.TopicId, part.PartitionIndex, it.FirstOffset, it.LastOffset, it.AcknowledgeTypes))));
        _expected = Advance(request.ShareSessionEpoch);
    }

    private ShareSessionChecks(ShareBroker broker, string? group, string? member, bool renews) =>
        (_broker, _id, _renews, _configs) =
            (broker, (group ?? "", member ?? ""), renews, broker.Configs(group ?? ""));

    /// <summary>True for the client library, which sends Gap only for offsets without a record.</summary>
    public bool IsHonest { get; init; }

    public required Exchange Exchange { get; init; }

    /// <summary>Called when the broker says that it has taken a partition's acknowledgements.</summary>
    public void OnApplied(ShareKey key)
    {
        var part = _parts[key];
        part.Ended = part.Ledger!.OnAcknowledged(_id.Member, part.Verdicts, IsHonest);
    }

    public void OnResponse(IResponse response)
    {
        var (fetched, acknowledged) = (response as ShareFetchResponse, response as ShareAcknowledgeResponse);
        var error = fetched?.ErrorCode ?? acknowledged!.ErrorCode;
        _broker.Same(SharePromises.Response, $"the error for the session {_id}", _expected, error);
        if (error != ErrorCode.None)
        {
            return;
        }

        foreach (var (key, part) in _parts)
        {
            Judge(key, part, fetched is null
                ? acknowledged!.Responses.Find(it => it.TopicId == key.Topic)?.Partitions
                    .Find(it => it.PartitionIndex == key.Partition)?.ErrorCode
                : fetched.Responses.Find(it => it.TopicId == key.Topic)?.Partitions
                    .Find(it => it.PartitionIndex == key.Partition)?.AcknowledgeErrorCode);
        }

        if (fetched is not null)
        {
            JudgeDeliveries(_fetch!, fetched);
            JudgeLeaders(fetched);
            JudgeWait(_fetch!, fetched);
        }
    }

    private ErrorCode Advance(int epoch)
    {
        var (sessions, opens) = (_broker.Sessions, epoch == 0 && _fetch is not null);
        var isOpen = sessions.TryGetValue(_id, out _session);
        var isFull = !isOpen && sessions.Count >= _broker.Number("", "max.share.sessions", 2_000);
        var error = _id is ("", _) or (_, { Length: 0 or > 36 }) ? ErrorCode.InvalidRequest
            : opens ? (isFull ? ErrorCode.ShareSessionLimitReached : ErrorCode.None)
            : !isOpen && epoch != 0 ? ErrorCode.ShareSessionNotFound
            : epoch == 0 || (epoch != _session!.NextEpoch && epoch != -1) ? ErrorCode.InvalidShareSessionEpoch
            : ErrorCode.None;
        if (error != ErrorCode.None)
        {
            return error;
        }

        _session = sessions[_id] = opens ? new() : _session!;
        _requestNumber = _session.OnRequest(epoch, _fetch);
        if (epoch < 0)
        {
            sessions.Remove(_id);
        }

        return opens && _fetch!.Topics is [_, ..] all
            && all.All(it => _broker.Image.Topic(it.TopicId) is null)
            ? ErrorCode.UnknownTopicId
            : error;
    }

    private void Add(Uuid topic, int index, long first, long last, List<sbyte> types)
    {
        var key = new ShareKey(_id.Group, topic, index);
        var part =
            _parts.GetValueOrDefault(key) ?? (_parts[key] = new(_broker.Ledgers.GetValueOrDefault(key)));
        var previous = part.Verdicts is [.., var (highest, _)] ? highest : -1;
        part.IsMalformed |= first < long.Max(0, previous) || last < first
            || (types.Count != 1 && types.Count != last - first + 1)
            || types.Exists(it => it < 0 || it > (_renews ? 4 : 3));
        for (var offset = first; offset <= last && !part.IsMalformed; offset++)
        {
            var verdict = (ShareVerdict)types[types.Count == 1 ? 0 : (int)(offset - first)];
            var isHeld = part.Ledger?.Holds(_id.Member, offset) == true;
            part.Verdicts.Add((offset, verdict));
            part.LacksLock |= !isHeld;
            part.IsForbidden |= isHeld && (offset == previous
                || (verdict == ShareVerdict.Renew
                    && _configs.Find("share.renew.acknowledge.enable") == "false"));
        }
    }

    private void Judge(ShareKey key, Part part, ErrorCode? error)
    {
        var isRight = error switch
        {
            null => false,
            _ when part.IsMalformed => error == ErrorCode.InvalidRequest,
            ErrorCode.None => part is { Ended: not null, IsForbidden: false },
            ErrorCode.InvalidRecordState or ErrorCode.InvalidRequest =>
                part.Ended is null && (part.LacksLock || part.IsForbidden),
            { } other => other.IsRetriable(),
        };
        _broker.Require(SharePromises.Response, isRight, $"an acknowledgement of {key} wrongly got {error}");
        if (error == ErrorCode.None)
        {
            part.Ended?.ForEach(part.Ledger!.OnConfirmed);
        }
    }

    /// <summary>A partition that is led elsewhere names its leader, with an address (KIP-951).</summary>
    private void JudgeLeaders(ShareFetchResponse response)
    {
        var hints =
            from topic in response.Responses
            from part in topic.Partitions
            where part.ErrorCode == ErrorCode.NotLeaderOrFollower
            let known = _broker.Image.Topic(topic.TopicId)?.Partitions.ElementAtOrDefault(part.PartitionIndex)
            where _broker.Find(new ShareKey("", topic.TopicId, part.PartitionIndex)) is not { IsCutOff: true }
            where known is not null && _broker.Image.Broker(known.Leader) is { IsFenced: false }
            select (known, part.CurrentLeader);
        foreach (var (known, told) in hints)
        {
            var isRight = (told.LeaderId, told.LeaderEpoch) == (known.Leader.Value, known.LeaderEpoch.Value)
                && response.NodeEndpoints.Exists(it => it.NodeId == told.LeaderId && it.Port > 0);
            _broker.Require(SharePromises.Response, isRight, $"a response lacks the leader {known.Leader}");
        }
    }

    /// <summary>A fetch of an open session that has nothing to report waits for MaxWaitMs.</summary>
    private void JudgeWait(ShareFetchRequest request, ShareFetchResponse response)
    {
        var isEmpty = response.Responses.SelectMany(static it => it.Partitions)
            .All(static it => it is { ErrorCode: ErrorCode.None, AcquiredRecords: [] });
        var mustWait = isEmpty && request.MaxRecords > 0
            && !Exchange.IsAbandoned && !_broker.Image.LimitsClients
            && _broker.Sessions.GetValueOrDefault(_id) == _session && _session!.WasEmptyAt < _requestNumber;
        _broker.Require(
            SharePromises.Response,
            !mustWait || _broker.Now >= _arrivedAt.PlusMs(int.Max(0, request.MaxWaitMs)),
            $"a fetch of {_id} ends without records before MaxWaitMs");
    }

    private void JudgeDeliveries(ShareFetchRequest request, ShareFetchResponse response)
    {
        var count = 0L;
        foreach (var topic in response.Responses)
        {
            foreach (var part in topic.Partitions.Where(static it => it.AcquiredRecords.Count > 0))
            {
                var isWanted = _broker.Sessions.GetValueOrDefault(_id) == _session
                    && _session!.HadSince(_requestNumber, new(topic.TopicId, part.PartitionIndex));
                _broker.Require(SharePromises.Response, isWanted, $"{_id} gets records outside its session");
                var ledger =
                    _broker.Ledgers.GetValueOrDefault(new(_id.Group, topic.TopicId, part.PartitionIndex));
                _broker.Require(
                    SharePromises.State, ledger is not null, "a leader delivers without its state");
                ledger?.OnDelivered(request, part.AcquiredRecords, _configs == _broker.Configs(_id.Group));
                count += part.AcquiredRecords.Sum(static it => it.LastOffset - it.FirstOffset + 1);
            }
        }

        var fits =
            count <= int.Max(0, request.MaxRecords) || request is { ShareAcquireMode: 0, MaxRecords: > 0 };
        _broker.Require(
            SharePromises.Window, fits, $"{count} records exceed MaxRecords {request.MaxRecords}");
        _broker.Same(
            SharePromises.Lock, "the lock duration", _broker.LockMs(_id.Group),
            response.AcquisitionLockTimeoutMs);
    }

    /// <summary>The request's acknowledgements for one partition.</summary>
    private sealed record Part(LockLedger? Ledger)
    {
        public List<(long, ShareVerdict)> Verdicts { get; } = [];

        public bool IsMalformed { get; set; }

        public bool LacksLock { get; set; }

        public bool IsForbidden { get; set; }

        /// <summary>The records that the request has ended; null unless the broker has taken it.</summary>
        public List<long>? Ended { get; set; }
    }
}
