using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Node.Quorum;

/// <summary>
/// The state that all Raft roles share: election state, log, voters, high watermark and pending effects.
/// Methods that change this state also queue the effect (I/O command) that the host must execute.
/// </summary>
internal sealed class Replica(
    ReplicaSettings settings, ElectionState state, LogOutline log, VoterHistory voters, Prng random)
{
    private readonly List<RaftEffect> _effects = [];
    private readonly EpochStart _endAtStart = log.Last;

    public ReplicaKey Key => settings.Key;

    public string ClusterId => settings.ClusterId;

    public RaftTimeouts Timeouts => settings.Timeouts;

    /// <summary>The time of the event being processed.</summary>
    public Instant Now { get; set; }

    public ElectionState State { get; private set; } = state;

    public LogOutline Log => log;

    public VoterHistory Voters { get; private set; } = voters;

    /// <summary>
    /// All records below this offset are committed and flushed locally. It never decreases within a process.
    /// It starts at the log start, because a snapshot of committed records covers everything below.
    /// </summary>
    public Offset HighWatermark { get; private set; } = log.Start;

    /// <summary>Every valid leader has the records below this offset.</summary>
    public Offset KnownCommitted =>
        Offset.Max(Offset.Max(HighWatermark, Log.Snapshot.End), settings.CommittedBefore);

    /// <summary>The epoch in which this replica would stand for election.</summary>
    public LeaderEpoch NextEpoch =>
        Log.Last == _endAtStart && settings.FirstElection > State.Epoch
            ? settings.FirstElection
            : new(State.Epoch.Value + 1);

    public bool IsVoter => Voters.Latest.Has(Key);

    /// <summary>True if this replica is the only voter.</summary>
    public bool IsAlone => IsVoter && Voters.Latest.Count == 1;

    /// <summary>
    /// Whether the replica may start an election. It may while its removal from the voters is uncommitted,
    /// because the others may need its log (Raft 4.2.2). It may not during a snapshot installation, because
    /// its vote requests would describe the old log.
    /// </summary>
    public bool CanCampaign => Voters.MayHave(Key) && !Log.IsReplaced && !State.HasLostLog;

    /// <summary>
    /// True if the replica started on an empty disk and has not caught up. Always false in a dynamic quorum,
    /// where the directory id already distinguishes a replaced disk.
    /// </summary>
    public bool IsNewcomer => State.IsNewcomer && !Voters.Latest.IsDynamic;

    /// <summary>
    /// A newcomer with an empty log wins a pre-vote only if all logs are empty, so it would found a cluster.
    /// True if that also takes a voter which was formatted, or started for a new cluster.
    /// </summary>
    public bool AwaitsFounder => settings.OnlyJoins && IsNewcomer && Log.End == Offset.Zero;

    /// <summary>
    /// The only candidate that may get a vote while <see cref="IsNewcomer"/> is true; None if there is none.
    /// See <see cref="VoteRules.Trusted"/>.
    /// </summary>
    public NodeId Trusted { get; set; } = NodeId.None;

    public IEnumerable<ReplicaKey> OtherVoters() =>
        Voters.Latest.Voters.Select(static voter => voter.Key).Where(voter => voter.Node != Key.Node);

    /// <summary>
    /// Picks another voter at random. If none is known, returns None, which addresses any reachable replica.
    /// </summary>
    public ReplicaKey AnyOtherVoter()
    {
        var others = OtherVoters().ToList();
        return others.Count == 0 ? ReplicaKey.None : others[random.Below(others.Count)];
    }

    /// <summary>Returns the replica's key as listed in the voter set, or unchanged for an observer.</summary>
    public ReplicaKey NameOf(ReplicaKey replica) =>
        Voters.Latest.Find(replica.Node) is { } voter && voter.Key.Matches(replica) ? voter.Key : replica;

    /// <summary>
    /// Returns the current time plus <paramref name="ms"/> plus a random jitter of up to
    /// <paramref name="moreMs"/>.
    /// </summary>
    public Instant After(long ms, long moreMs) => Now.PlusMs(ms + random.Below(moreMs + 1));

    public void Do(RaftEffect effect) => _effects.Add(effect);

    public IReadOnlyList<RaftEffect> TakeEffects()
    {
        var taken = _effects.ToArray();
        _effects.Clear();
        return taken;
    }

    public void Remember(ElectionState next)
    {
        if (next != State)
        {
            State = next;
            Do(new SaveState(next));
        }
    }

    /// <summary>Builds a fetch at the log end offset, which also acknowledges the whole log.</summary>
    public FetchCall Fetch(ReplicaKey from)
    {
        Invariant.Assert(Log.IsSettled);
        return new FetchCall(
            ClusterId, Key, from, State.Epoch, Log.Last, HighWatermark, Timeouts.FetchWaitMs);
    }

    /// <summary>Appends batches from the current leader, which may be this replica.</summary>
    public void Append(IReadOnlyList<LogBatch> batches)
    {
        foreach (var batch in batches)
        {
            Invariant.Assert(batch.Start == Log.End);
            Invariant.Assert(batch.Epoch <= State.Epoch);
            AddVoters(batch.Voters);
            Log.Append(batch.Epoch, batch.End);
        }
        Do(new AppendBatches(batches));
    }

    /// <summary>Appends the first batch of the epoch that this replica has won.</summary>
    public void AppendLeaderChange(IReadOnlyList<ReplicaKey> granting)
    {
        var latest = Voters.Latest;
        var isNaming = latest.IsDynamic && Voters.LatestAt == Offset.None && Log.Snapshot == default;
        var change = new AppendLeaderChange(State.Epoch, Log.End, latest, granting, isNaming);
        Do(change);
        AddVoters(isNaming ? latest : null);
        Log.Append(State.Epoch, change.End);
    }

    public void AppendVoters(VoterSet voters)
    {
        var change = new AppendVoters(State.Epoch, Log.End, voters, IsFirst: !Voters.Latest.IsDynamic);
        Do(change);
        AddVoters(voters);
        Log.Append(State.Epoch, change.End);
    }

    public void Truncate(Offset end)
    {
        Do(new TruncateLog(end));
        Log.Truncate(end);
        Voters.TruncateFrom(end);
    }

    /// <summary>
    /// A snapshot without voters is of a static quorum. The voters in the replaced log were then never
    /// committed.
    /// </summary>
    public void OnSnapshotInstalled(SnapshotId snapshot, VoterSet? snapshotVoters)
    {
        Log.Replace(snapshot);
        Voters = new VoterHistory(snapshotVoters ?? Voters.Earliest);
        Commit(snapshot.End);
    }

    /// <summary>Raises the high watermark to <paramref name="end"/> if it is lower.</summary>
    public void Commit(Offset end)
    {
        if (end > HighWatermark)
        {
            Invariant.Assert(end <= Log.FlushedEnd);
            HighWatermark = end;
            Voters.ForgetBelow(end);
            Do(new MoveHighWatermark(end));
        }
    }

    private void AddVoters(VoterSet? next)
    {
        if (next is not null)
        {
            Voters.Add(Log.End, next);
        }
    }
}
