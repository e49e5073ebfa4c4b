using System;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.Quorum;

/// <summary>Handles the Raft requests of other replicas.</summary>
internal sealed class CallHandler(Replica replica, Roles roles)
{
    public void Respond(QuorumCall call, long token)
    {
        var refusal = CallRules.Refusal(call, replica.ClusterId, replica.Key, replica.State.Epoch);
        Action respond = call switch
        {
            _ when refusal != ErrorCode.None => () => Refuse(token, refusal),
            BeginQuorumEpochCall or EndQuorumEpochCall when IsLedByAnother(call) =>
                () => Refuse(token, ErrorCode.InvalidRequest),
            VoteCall vote => () => OnVote(vote, token),
            BeginQuorumEpochCall begin => () => OnBeginQuorumEpoch(begin, token),
            EndQuorumEpochCall end => () => OnEndQuorumEpoch(end, token),
            FetchCall or FetchSnapshotCall => () => OnFetch(call, token),
        };
        respond();
    }

    private void Refuse(long token, ErrorCode error) =>
        replica.Do(new SendResponse(token, roles.Plain(error)));

    /// <summary>
    /// True if the request's epoch has a known leader other than the sender. Such a request is invalid,
    /// because an epoch has only one leader.
    /// </summary>
    private bool IsLedByAnother(QuorumCall call) =>
        call.Epoch == replica.State.Epoch
        && replica.State.Leader != NodeId.None
        && replica.State.Leader != call.From.Node;

    private void OnVote(VoteCall call, long token)
    {
        var isUpToDate = VoteRules.IsUpToDate(call.LogEnd, replica.Log.Last) && !replica.State.HasLostLog;
        var mayVote = !replica.IsNewcomer || VoteRules.IsNamed(call.To) || replica.Trusted == call.From.Node;
        bool isGranted;
        if (call.IsPreVote)
        {
            isGranted = VoteRules.CanGrantPreVote(roles.Current.HasLiveLeader, isUpToDate);
        }
        else
        {
            roles.Learn(call.Epoch, NodeId.None);
            isGranted = VoteRules.CanGrantVote(replica.State, call.From, isUpToDate && mayVote);
            if (isGranted && replica.State.VotedFor.IsNone)
            {
                roles.Vote(call.From);
            }
        }
        replica.Do(new SendResponse(token, isGranted && !mayVote
            ? roles.Plain(VoteRules.Agrees)
            : new QuorumVoteResponse(replica.State.Epoch, roles.Leader, isGranted)));
        if (!mayVote)
        {
            Withhold(call);
        }
    }

    /// <summary>
    /// Reports a vote that was withheld because this replica started on an empty disk. If unattached, the
    /// replica starts a pre-vote at once, to find the voter with the most up-to-date log.
    /// </summary>
    private void Withhold(VoteCall call)
    {
        if (call.LogEnd.Start > Offset.Zero)
        {
            replica.Do(new WithholdVote(call.From.Node));
        }
        if (roles.Current is Unattached && (!call.IsPreVote || call.LogEnd.Start > Offset.Zero))
        {
            roles.BecomeUnattached(replica.Now);
        }
    }

    private void OnBeginQuorumEpoch(BeginQuorumEpochCall call, long token)
    {
        // A static quorum takes addresses only from the configuration.
        if (call.LeaderEndpoint is { } endpoint && replica.Voters.Latest.IsDynamic)
        {
            replica.Do(new RememberLeader(call.From.Node, endpoint));
        }
        roles.OnLeaderHeard(call.Epoch, call.From.Node);
        replica.Do(new SendResponse(token, roles.Plain(ErrorCode.None)));
    }

    private void OnEndQuorumEpoch(EndQuorumEpochCall call, long token)
    {
        roles.OnLeaderResigned(call.Epoch, call.From.Node, call.Successors);
        replica.Do(new SendResponse(token, roles.Plain(ErrorCode.None)));
    }

    private void OnFetch(QuorumCall call, long token)
    {
        var error = call.Epoch > replica.State.Epoch
            ? ErrorCode.UnknownLeaderEpoch
            : ErrorCode.NotLeaderOrFollower;
        switch (roles.Current)
        {
            case Leader leader when call.Epoch == replica.State.Epoch && call is FetchCall fetch:
                leader.OnFetch(fetch, token);
                break;
            case Leader leader when call.Epoch == replica.State.Epoch && call is FetchSnapshotCall fetch:
                leader.OnFetchSnapshot(fetch, token);
                break;
            default:
                Refuse(token, error);
                break;
        }
    }
}
