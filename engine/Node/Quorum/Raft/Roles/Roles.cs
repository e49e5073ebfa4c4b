using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.Quorum;

/// <summary>
/// Holds a replica's Raft role and makes all transitions; see the diagram at <see cref="RaftCore"/>.
/// </summary>
internal sealed class Roles
{
    private readonly Replica _replica;

    /// <summary>
    /// Chooses the role after a restart. The replica follows its saved leader if that is another node, and is
    /// otherwise unattached. A former leader or candidate must win a new epoch to lead (KAFKA-10527).
    /// </summary>
    public Roles(Replica replica)
    {
        _replica = replica;
        if (HasOtherLeader)
        {
            Current = new Follower(replica, this);
            return;
        }
        Current = new Unattached(replica, this, replica.IsAlone ? replica.Now : ElectionTimeout());
    }

    public Role Current { get; private set; }

    public LeaderProof Proof => field ??= new(_replica);

    /// <summary>The current leader; None unless this replica is a follower or the leader.</summary>
    public NodeId Leader =>
        Current.Kind is RaftRole.Follower or RaftRole.Leader ? _replica.State.Leader : NodeId.None;

    /// <summary>True if another node won the current epoch. That node may or may not still lead.</summary>
    private bool HasOtherLeader =>
        _replica.State.Leader != NodeId.None && _replica.State.Leader != _replica.Key.Node;

    /// <summary>
    /// Applies the epoch and leader that another replica reports. A voter accepts such a report once per
    /// epoch, so that it does not return to a failed leader that others still name. An unattached observer
    /// always accepts it, because an observer cannot start an election.
    /// </summary>
    public void Learn(LeaderEpoch epoch, NodeId leader)
    {
        var isNews = epoch > _replica.State.Epoch
            || (epoch == _replica.State.Epoch && _replica.State.Leader == NodeId.None)
            || (epoch == _replica.State.Epoch && Current is Unattached && !_replica.CanCampaign);
        if (isNews && leader != NodeId.None && leader != _replica.Key.Node)
        {
            BecomeFollower(epoch, leader);
        }
        else if (epoch > _replica.State.Epoch)
        {
            EnterEpoch(epoch);
        }
    }

    /// <summary>
    /// Follows a leader that has sent a message itself, even if this replica thought it failed.
    /// </summary>
    public void OnLeaderHeard(LeaderEpoch epoch, NodeId leader)
    {
        if (epoch > _replica.State.Epoch || (epoch == _replica.State.Epoch && Current is not Follower))
        {
            BecomeFollower(epoch, leader);
        }
    }

    public void Vote(ReplicaKey candidate)
    {
        _replica.Remember(_replica.State.VotingFor(candidate));
        BecomeUnattached(ElectionTimeout());
    }

    /// <summary>Follows another node in the current or a higher epoch.</summary>
    public void BecomeFollower(LeaderEpoch epoch, NodeId leader)
    {
        Invariant.Assert(leader != _replica.Key.Node);
        var state = epoch > _replica.State.Epoch ? _replica.State.InEpoch(epoch) : _replica.State;
        Invariant.Assert(epoch == state.Epoch);
        _replica.Remember(state.LedBy(leader));
        Become(new Follower(_replica, this));
    }

    /// <summary>
    /// Handles EndQuorumEpoch. Preferred successors start an election before the usual timeout.
    /// </summary>
    public void OnLeaderResigned(LeaderEpoch epoch, NodeId leader, IReadOnlyList<ReplicaKey> successors)
    {
        var state = epoch > _replica.State.Epoch ? _replica.State.InEpoch(epoch) : _replica.State;
        _replica.Remember(state.LedBy(leader));
        var waitMs = SuccessionRules.WaitMs(
            successors, _replica.Key, _replica.Timeouts.ElectionBackoffMaxMs);
        BecomeUnattached(waitMs is { } ms ? _replica.Now.PlusMs(ms) : ElectionTimeout());
    }

    /// <summary>Handles a fetch timeout. A voter starts a pre-vote; an observer becomes unattached.</summary>
    public void LoseLeader()
    {
        if (_replica.CanCampaign)
        {
            BecomeProspective();
        }
        else
        {
            BecomeUnattached(ElectionTimeout());
        }
    }

    public void BecomeUnattached(Instant electionAt) => Become(new Unattached(_replica, this, electionAt));

    public void BecomeProspective() => Campaign(isPreVote: true);

    /// <summary>
    /// Starts a new epoch with a vote for itself after a won pre-vote. A replica that started on an empty
    /// disk now counts as caught up. It needed the pre-votes of all voters, so no voter has a more up-to-date
    /// log.
    /// </summary>
    public void BecomeCandidate()
    {
        var epoch = _replica.NextEpoch;
        _replica.Remember(_replica.State.WithNothingLost().InEpoch(epoch).VotingFor(_replica.Key));
        Campaign(isPreVote: false);
    }

    /// <summary>
    /// Handles a lost round. If the epoch has a leader, the replica follows it again, because it may still be
    /// alive. Otherwise a random backoff keeps candidates from colliding again.
    /// </summary>
    public void LoseElection(long backoffMaxMs = long.MaxValue)
    {
        if (HasOtherLeader)
        {
            Become(new Follower(_replica, this));
        }
        else
        {
            BecomeUnattached(
                _replica.After(0, long.Min(backoffMaxMs, _replica.Timeouts.ElectionBackoffMaxMs)));
        }
    }

    public void BecomeLeader(IReadOnlyList<ReplicaKey> granting)
    {
        Invariant.Assert(_replica.State.VotedFor == _replica.Key);
        Invariant.Assert(_replica.State.Leader == NodeId.None);
        _replica.Remember(_replica.State.LedBy(_replica.Key.Node));
        var epochStart = _replica.Log.End;
        _replica.AppendLeaderChange(granting);
        Become(new Leader(_replica, this, epochStart));
    }

    /// <summary>Resigns and sends EndQuorumEpoch with the preferred successors to the other voters.</summary>
    public void Resign()
    {
        if (Current is not Leader leader)
        {
            return;
        }
        var successors = leader.Successors();
        foreach (var voter in _replica.OtherVoters())
        {
            _replica.Do(new Ask(new EndQuorumEpochCall(
                _replica.ClusterId, _replica.Key, voter, _replica.State.Epoch, successors)));
        }
        BecomeUnattached(ElectionTimeout());
    }

    /// <summary>Builds a response with only an error code, the epoch and the leader.</summary>
    public QuorumResponse Plain(ErrorCode error) => new(error, _replica.State.Epoch, Leader);

    public Instant ElectionTimeout() =>
        _replica.After(_replica.Timeouts.ElectionMs, _replica.Timeouts.ElectionMs);

    /// <summary>Moves to a higher epoch whose leader is not known yet.</summary>
    private void EnterEpoch(LeaderEpoch epoch)
    {
        _replica.Remember(_replica.State.InEpoch(epoch));
        BecomeUnattached(ElectionTimeout());
    }

    private void Campaign(bool isPreVote)
    {
        Invariant.Assert(_replica.CanCampaign);
        var campaign = new Campaign(_replica, this, isPreVote);
        Become(campaign);
        campaign.AskVoters();
    }

    private void Become(Role next)
    {
        var last = Current;
        Current = next;
        last.End();
        _replica.Do(new ChangeRole(next.Kind, _replica.State.Epoch, Leader)
        {
            EpochStart = (next as Leader)?.EpochStart,
        });
    }
}
