using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.Quorum;

/// <summary>
/// The KRaft state machine of one replica, with pull-based replication (KIP-595), pre-vote (KIP-996) and
/// dynamic voters (KIP-853). It is synchronous and does no I/O. The host passes in events with the current
/// time and executes the commands returned by <see cref="TakeEffects"/>.
/// <code>
///              election timeout           pre-vote won           election won
///  Unattached ----------------------> Prospective -----------> Candidate -----------> Leader
///    ^  ^  |                           ^       |                   |                    |
///    |  |  | learns of a leader        |       | pre-vote lost,    | election lost      |
///    |  |  v                           |       | previous leader   |                    |
///    |  | Follower --------------------+       | is known          |                    |
///    |  |    ^    fetch timeout                |                   |                    |
///    |  |    +---------------------------------+                   |                    |
///    |  +----------------------------------------------------------+                    |
///    +----------------------------------------------------------------------------------+
///                         no fetches from a majority, Resign called, or removed as voter
/// </code>
/// In any role, a higher epoch leads to Unattached, or to Follower if that epoch's leader is known.
/// </summary>
/// <remarks>
/// <para>
/// A pre-vote changes nothing at the receiver, even if it names a newer epoch.
/// </para>
/// <para>
/// A follower looks for a new leader immediately if the leader refuses its connection or says that it no
/// longer leads. That is safe, because voters that still hear from the leader reject the pre-vote.
/// </para>
/// <para>
/// After a split vote, a candidate waits a random time of up to about eight times as long as its election
/// took, and at most controller.quorum.election.backoff.max.ms.
/// </para>
/// <para>
/// If quorum-state is missing but a log exists, the replica assumes that it voted for itself in the log's
/// last epoch. It can follow a leader in that epoch, but cannot vote again.
/// </para>
/// </remarks>
internal sealed class RaftCore
{
    private const int RoleChangesMax = 8;    // a sole voter passes through four roles in one step

    private readonly Replica _replica;
    private readonly Roles _roles;
    private readonly CallHandler _calls;

    /// <param name="settings">The replica's identity and timeouts.</param>
    /// <param name="state">The last saved election state.</param>
    /// <param name="log">The log as recovered from disk. The core takes ownership of this object.</param>
    /// <param name="voters">
    /// The voters from the log and its latest snapshot, or from the configuration.
    /// </param>
    /// <param name="random">The source of timeout jitter and other random choices.</param>
    /// <param name="now">The current time.</param>
    public RaftCore(
        ReplicaSettings settings,
        ElectionState state,
        LogOutline log,
        VoterHistory voters,
        Prng random,
        Instant now)
    {
        Invariant.Assert(state.Epoch >= log.Last.Epoch);
        _replica = new Replica(settings, state, log, voters, random) { Now = now };
        _roles = new Roles(_replica);
        _calls = new CallHandler(_replica, _roles);
    }

    public ReplicaKey Self => _replica.Key;

    public RaftRole Role => _roles.Current.Kind;

    /// <summary>The current leader as known to this replica; None if unknown.</summary>
    public NodeId Leader => _roles.Leader;

    /// <summary>
    /// The leader if this replica leads or has lately heard from it; otherwise None. A replica that is cut
    /// off returns to its last <see cref="Leader"/> after each lost pre-vote, without having heard from it.
    /// </summary>
    public NodeId LiveLeader => _roles.Current.HasLiveLeader ? Leader : NodeId.None;

    public ElectionState State => _replica.State;

    public LogOutline Log => _replica.Log;

    public VoterSet Voters => _replica.Voters.Latest;

    /// <summary>Returns the voters for a snapshot that ends at the given committed offset.</summary>
    public VoterSet VotersAt(Offset end) => _replica.Voters.At(end);

    /// <summary>All records below this offset are committed and flushed locally.</summary>
    public Offset HighWatermark => _replica.HighWatermark;

    /// <summary>The replication progress of the other replicas; empty unless this replica leads.</summary>
    public IReadOnlyCollection<ReplicaProgress> Progress => (_roles.Current as Leader)?.Progress ?? [];

    /// <summary>When the host must call <see cref="OnTime"/>, unless another event arrives first.</summary>
    public Instant Deadline => _roles.Current.Deadline;

    /// <summary>Returns the effects produced since the last call, for the host to execute in order.</summary>
    public IReadOnlyList<RaftEffect> TakeEffects() => _replica.TakeEffects();

    public void OnTime(Instant now)
    {
        _replica.Now = now;
        Settle();
    }

    /// <summary>Reports that all records below <paramref name="end"/> are durable.</summary>
    public void OnFlushed(Instant now, Offset end)
    {
        _replica.Now = now;
        Log.Flush(end);
        Settle();
    }

    /// <summary>
    /// Handles a request from another replica. The response is an effect with the same token. For a fetch,
    /// that effect may be delayed up to the maximum wait time.
    /// </summary>
    public void OnCall(Instant now, QuorumCall call, long token)
    {
        _replica.Now = now;
        _calls.Respond(call, token);
        Settle();
    }

    /// <summary>
    /// Handles a response, which is null if the request or response was lost. Responses may arrive late,
    /// repeatedly or never. <paramref name="call"/> must be the same object that the core sent.
    /// </summary>
    public void OnResponse(Instant now, QuorumCall call, QuorumResponse? response)
    {
        _replica.Now = now;
        response = response?.Epoch > CallRules.LatestEpoch ? null : response;
        if (response is QuorumFetchResponse)
        {
            _roles.OnLeaderHeard(response.Epoch, response.Leader);
        }
        else if (response is not null)
        {
            _roles.Learn(response.Epoch, response.Leader);
        }
        switch (_roles.Current)
        {
            case Campaign campaign when call is VoteCall vote && response is not null:
                campaign.OnResponse(vote, response);
                break;
            case Follower follower:
                follower.OnResponse(call, response);
                break;
        }
        Settle();
    }

    /// <summary>
    /// Appends a batch; returns null unless this replica leads. The batch is committed if the high watermark
    /// reaches its end while the replica still leads the same epoch. Otherwise its outcome is unknown.
    /// </summary>
    public LogBatch? Append(Instant now, Memory<byte> bytes, int recordsCount)
    {
        _replica.Now = now;
        if (Role != RaftRole.Leader)
        {
            return null;
        }
        var batch = new LogBatch(State.Epoch, Log.End, Log.End + recordsCount, bytes);
        _replica.Append([batch]);
        Settle();
        return batch;
    }

    /// <summary>
    /// Adds a caught-up replica to the voters. The change applies at once and is permanent once committed.
    /// </summary>
    public ErrorCode AddVoter(Instant now, Voter voter) => Change(now, changes => changes.Add(voter));

    public ErrorCode RemoveVoter(Instant now, ReplicaKey voter) =>
        Change(now, changes => changes.Remove(voter));

    public ErrorCode UpdateVoter(Instant now, Voter voter) => Change(now, changes => changes.Update(voter));

    /// <summary>
    /// Makes a static quorum dynamic by writing the voters and their current directory ids to the log
    /// (KIP-853).
    /// </summary>
    public ErrorCode UpgradeToDynamic(Instant now) => Change(now, static changes => changes.Name());

    /// <summary>Resigns leadership before a shutdown. Does nothing unless this replica leads.</summary>
    public void Resign(Instant now)
    {
        _replica.Now = now;
        _roles.Resign();
        Settle();
    }

    /// <summary>
    /// Reports that a newer snapshot was written and that the log now starts at <paramref name="logStart"/>.
    /// </summary>
    public void OnSnapshotTaken(SnapshotId snapshot, Offset logStart)
    {
        Invariant.Assert(snapshot.End <= HighWatermark);
        Log.OnSnapshot(snapshot);
        if (logStart > Log.Start)
        {
            Log.TrimTo(logStart);
        }
    }

    /// <summary>Gives up all records below the latest snapshot, before their files are deleted.</summary>
    public void TrimToSnapshot()
    {
        Invariant.Assert(!Log.IsReplaced);
        if (Log.Snapshot.End > Log.Start)
        {
            Log.TrimTo(Log.Snapshot.End);
        }
    }

    /// <summary>
    /// Reports that a fetched snapshot is invalid. The replica fetches from its leader again.
    /// </summary>
    public void OnSnapshotRefused(Instant now)
    {
        _replica.Now = now;
        Log.CancelReplacement();
        Settle();
    }

    /// <summary>
    /// Reports that a fetched snapshot replaced the log. <paramref name="voters"/> is null if the snapshot
    /// has no voter set.
    /// </summary>
    public void OnSnapshotInstalled(Instant now, SnapshotId snapshot, VoterSet? voters)
    {
        _replica.Now = now;
        _replica.OnSnapshotInstalled(snapshot, voters);
        (_roles.Current as Follower)?.OnHeard();
        Settle();
    }

    private ErrorCode Change(Instant now, Func<VoterChanges, ErrorCode> change)
    {
        _replica.Now = now;
        if (_roles.Current is not Leader leader)
        {
            return ErrorCode.NotLeaderOrFollower;
        }
        var error = change(new VoterChanges(_replica, leader));
        Settle();
        return error;
    }

    /// <summary>Lets the current role act, and repeats until the role stops changing.</summary>
    private void Settle()
    {
        Role before;
        var changes = 0;
        do
        {
            Invariant.Assert(changes++ < RoleChangesMax);
            before = _roles.Current;
            before.Act();
        }
        while (_roles.Current != before);
    }
}

/// <summary>The Raft state of a replica. <see cref="RaftCore"/> documents the transitions.</summary>
internal enum RaftRole
{
    /// <summary>The replica knows no live leader.</summary>
    Unattached,

    /// <summary>The replica requests pre-votes, without raising its epoch (KIP-996).</summary>
    Prospective,

    /// <summary>The replica has raised its epoch, has voted for itself, and requests votes.</summary>
    Candidate,

    Follower,

    Leader,
}

/// <summary>The identity and timeouts of a Raft replica.</summary>
internal sealed record ReplicaSettings(string ClusterId, ReplicaKey Key, RaftTimeouts Timeouts)
{
    /// <summary>True if a newcomer founds no cluster by itself.</summary>
    internal bool OnlyJoins { get; init; }

    /// <summary>
    /// The lowest epoch of an election with the log of the start; see <see cref="EpochSkip"/>.
    /// </summary>
    internal LeaderEpoch FirstElection { get; init; }

    /// <summary>An earlier process has seen that all records below this offset are committed.</summary>
    internal Offset CommittedBefore { get; init; }
}
