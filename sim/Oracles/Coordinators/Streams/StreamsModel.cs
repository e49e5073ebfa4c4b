using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Node.Coordinators;
using Testbed.Node.Groups;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Follows the id of a streams group during one term. While a group of another type has the id, the model
/// checks only the requests of streams groups.
/// </summary>
internal sealed class StreamsModel : ICommittingGroup
{
    private readonly string _id;
    private readonly StreamsContract _group;
    private readonly StreamsAdmission _admission;
    private readonly StreamsReplies _replies;
    private readonly StreamsOffsetContract _offsets;
    private List<KeyValuePair<TopicPartition, CommittedOffset>> _committed = [];
    private bool _isVacant;

    public StreamsModel(string id, CoordinatorTerm term, GroupPartition host)
    {
        (_id, Term, Host) = (id, term, host);
        _group = new StreamsContract(id, term) { State = Snapshot };
        _admission = new StreamsAdmission(_group, term);
        _replies = new StreamsReplies(_group, term);
        _offsets = new StreamsOffsetContract(_group, term);
        Compare(ModelGroup.Contract);
    }

    public string Id => _id;

    public CoordinatorTerm Term { get; }

    public GroupPartition Host { get; }

    private Group? Live => Host.Groups.Find(_id);

    private StreamsSnapshot? Snapshot => StreamsSnapshot.Of((Live?.Members as StreamsMembers)?.Group);

    /// <summary>Called after the coordinator has handled the request.</summary>
    public void OnRequest(IRequest request, ExpectedReply reply)
    {
        Term.Step = reply.Name;
        var kept = new SortedDictionary<TopicPartition, CommittedOffset>();
        _committed.ForEach(it => kept.Add(it.Key, it.Value));
        var isFollowed = _group.State is not null || request is StreamsGroupHeartbeatRequest;
        switch (request)
        {
            case StreamsGroupHeartbeatRequest beat:
                Beat(beat, reply);
                break;
            case StreamsGroupDescribeRequest when !_admission.IsEnabled:
                reply.Expect(ErrorCode.UnsupportedVersion);
                break;
            case StreamsGroupDescribeRequest when _group.State is null:
                reply.ExpectCommitted(ErrorCode.GroupIdNotFound);
                break;
            case var _ when _group.State is { } state:
                Serve(request, reply, kept, isEmpty: state.Members is []);
                break;
        }
        Compare(ModelGroup.Contract);
        if (isFollowed)
        {
            Term.SameItems(ModelGroup.Contract, "the offsets", kept, _committed);
        }
    }

    public ErrorCode? Admit(TxnOffsetCommitRequest request, OffsetCommits offsets) => _group.State is null
        ? null
        : _offsets.Admit(request.MemberId, request.GenerationIdOrMemberEpoch, knowsEpochs: true, offsets);

    public void OnStep(GroupCause cause)
    {
        Term.Step = $"{cause}";
        if (_group.State is { } state)
        {
            Take(cause, state, Snapshot ?? StreamsSnapshot.New);
        }
        Compare(cause is GroupCause.Timer or GroupCause.Expiry ? ModelGroup.Timing : ModelGroup.Contract);
    }

    private void Beat(StreamsGroupHeartbeatRequest request, ExpectedReply reply)
    {
        if (_admission.ErrorOf(request, reply.Version, _isVacant) is not ErrorCode.None and var error)
        {
            reply.Expect(error);
            return;
        }
        var (before, live) = (_group.State ?? StreamsSnapshot.New, Snapshot ?? StreamsSnapshot.New);
        var told = reply.Response is null ? ErrorCode.None : reply.Call.ErrorOf(reply.Response)!.Value;
        var isAccepted = told == ErrorCode.None || CoordinatorTerm.IsUnavailable(told);
        Term.Require(ModelGroup.Contract, isAccepted, $"a valid heartbeat gets {told}");
        StreamsPromises.CheckGrants(Term, before, live);
        _group.Beat(request, reply, live);
        reply.ExpectCommitted(_replies.ToHeartbeat(request, reply.Version, before.Find(request.MemberId)));
        CheckTimer();
    }

    private void Serve(
        IRequest request,
        ExpectedReply reply,
        SortedDictionary<TopicPartition, CommittedOffset> kept,
        bool isEmpty)
    {
        switch (request)
        {
            case StreamsGroupDescribeRequest:
                var check = _replies.ToDescribe();
                reply.ExpectCommitted<StreamsGroupDescribeResponse>(
                    told => check(told.Groups.Find(it => it.GroupId == _id)!));
                break;
            case OffsetCommitRequest commit:
                _offsets.Commit(commit, reply, kept);
                break;
            case OffsetFetchRequest fetch:
                _offsets.Fetch(fetch.Groups.Find(it => it.GroupId == _id), reply);
                break;
            case OffsetDeleteRequest delete:
                reply.ExpectCommitted(_offsets.Delete(delete, kept));
                break;
            case DeleteGroupsRequest when isEmpty:
                reply.ExpectCommitted(ErrorCode.None);
                _group.State = null;
                kept.Clear();
                break;
            case DeleteGroupsRequest:
                reply.Expect(ErrorCode.NonEmptyGroup);
                break;
            case HeartbeatRequest or SyncGroupRequest:
                reply.Expect(ErrorCode.UnknownMemberId);
                break;
            case JoinGroupRequest { ProtocolType: not "", Protocols: not [] } join when HasValidSession(join):
                if (isEmpty && join.MemberId is "")
                {
                    _group.State = null;    // the group becomes a classic group
                    break;
                }
                reply.Expect(isEmpty ? ErrorCode.UnknownMemberId : ErrorCode.InconsistentGroupProtocol);
                break;
        }
    }

    private bool HasValidSession(JoinGroupRequest join) =>
        join.SessionTimeoutMs >= Term.Setting("group.min.session.timeout.ms")
        && join.SessionTimeoutMs <= Term.Setting("group.max.session.timeout.ms");

    /// <summary>A stale timer or a change of another topic may pass the group by.</summary>
    private void Take(GroupCause cause, StreamsSnapshot state, StreamsSnapshot live)
    {
        var hasActed = (live.Epoch, live.AssignmentEpoch) != (state.Epoch, state.AssignmentEpoch);
        switch (cause)
        {
            case GroupCause.Resumed:
                _group.RestartTimeouts();
                _group.Remove([], live);
                CheckTimer();
                break;
            case GroupCause.Timer when hasActed || _group.Late is not []:
                _group.Late.ForEach(_ => Term.Mark("streams-member-late"));
                _group.Remove(_group.Late, live);
                CheckTimer();
                break;
            case GroupCause.Topics when hasActed || _group.World.Inputs.TopicsHash != state.Inputs.TopicsHash:
                _group.Remove([], live);
                break;
            case GroupCause.Expiry when Host.Groups.Pending.Of(_id).Count == 0:
                _offsets.Expire(_committed, Live);
                break;
        }
    }

    /// <summary>Finds a wrong timeout at once, because in a busy group most timeouts never end.</summary>
    private void CheckTimer()
    {
        Compare(ModelGroup.Contract);
        Term.Same(ModelGroup.Timing, "the next deadline", _group.NextDeadline, Live?.Members.NextDeadline);
        Term.Require(ModelGroup.Timing, Live?.WokenBy <= _group.NextDeadline, "the deadline has no timer");
    }

    private void Compare(string promise)
    {
        var live = Snapshot;
        if (live is null || _group.State?.SharesPartsWith(live) != true)
        {
            Term.Same(promise, "the streams group", _group.State?.Text ?? "absent", live?.Text ?? "absent");
        }
        _group.State = live;
        _isVacant = Live?.Members is null or ClassicMembers { IsEmpty: true };
        _committed = [.. Live?.Offsets.All ?? []];
    }
}
