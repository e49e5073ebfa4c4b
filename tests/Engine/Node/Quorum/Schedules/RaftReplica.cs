using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Quorum;
using Testbed.Wire;

namespace Testbed.Tests.Engine.Node.Quorum;

/// <summary>
/// A core with a disk: carries its effects out, one after another, and may crash between any two of them.
/// </summary>
internal sealed class RaftReplica
{
    private const int SnapshotBytes = 3;    // fetched one at a time

    private readonly RaftTimeouts _timeouts;
    private readonly RaftNetwork _network;
    private readonly RaftPromises _promises;
    private readonly Prng _random;
    private readonly Queue<RaftEffect> _effects = new();
    private Offset _electedWith;    // committed anywhere when the core won its epoch

    public RaftReplica(
        ReplicaKey key, VoterSet voters, RaftTimeouts timeouts, RaftCluster cluster, bool isFormatted)
    {
        Key = key;
        Disk = new RaftDisk(voters)
        {
            State = ElectionState.Initial with { IsNewcomer = !isFormatted },
        };
        _timeouts = timeouts;
        _network = cluster.Network;
        _promises = cluster.Promises;
        _random = cluster.Random;
        Core = Start();
    }

    public ReplicaKey Key { get; }

    public RaftDisk Disk { get; }

    /// <summary>Means something only while the replica is up.</summary>
    public RaftCore Core { get; private set; }

    public bool IsUp { get; private set; }

    /// <summary>Counts starts.</summary>
    public int Life { get; private set; }

    public bool HasEffects => _effects.Count > 0;

    public RaftCore Start()
    {
        Invariant.Assert(!IsUp);
        IsUp = true;
        Life++;
        var settings = new ReplicaSettings("cluster", Key, _timeouts);
        Core = new RaftCore(settings, Disk.State, Disk.Outline(), Disk.Voters(), _random, _network.Now);
        return Core;
    }

    public void Crash()
    {
        IsUp = false;
        _effects.Clear();
        Disk.Crash(_random);
    }

    /// <summary>Everything that happens to the core goes through here, and is looked at afterwards.</summary>
    public void Do(Action<RaftCore> input)
    {
        var (role, epoch, highWatermark) = (Core.Role, Core.State.Epoch, Core.HighWatermark);
        input(Core);
        Invariant.Assert(Core.Deadline > _network.Now);
        Invariant.Assert(Core.HighWatermark >= highWatermark);
        Invariant.Assert(Core.State.Epoch >= epoch);
        foreach (var effect in Core.TakeEffects())
        {
            _effects.Enqueue(effect);
        }
        if (Core.Role == RaftRole.Leader && (role != RaftRole.Leader || Core.State.Epoch > epoch))
        {
            _electedWith = _promises.CommittedEnd;
        }
        if (Core.Role == RaftRole.Leader && Core.HighWatermark > highWatermark)
        {
            _promises.OnMajority(this);
        }
    }

    public void Flush()
    {
        if (Disk.End > Disk.FlushedEnd)
        {
            Disk.Flush();
            Do(core => core.OnFlushed(_network.Now, Disk.End));
        }
    }

    public void TakeSnapshot()
    {
        var end = Core.HighWatermark;
        var last = Disk.Entries.LastOrDefault(entry => entry.End == end);
        if (!HasEffects && last is not null && end > (Disk.Snapshot?.Id.End ?? Offset.Zero))
        {
            var snapshot = new StoredSnapshot(
                new SnapshotId(end, last.Batch.Epoch), last.PrefixHash, Disk.VotersAt(end));
            _promises.OnSnapshot(snapshot);
            Disk.TakeSnapshot(snapshot, keptCount: _random.Below(3));
            Do(core => core.OnSnapshotTaken(snapshot.Id, Disk.Beginning.End));
        }
    }

    /// <summary>Carries the next effect out.</summary>
    public void Proceed()
    {
        switch (_effects.Dequeue())
        {
            case SaveState save:
                Invariant.Assert(save.State.Epoch >= Disk.State.Epoch);
                Disk.State = save.State;
                break;
            case Ask ask:
                Send(ask.Call);
                break;
            case SendResponse answer:
                Send(answer.Token, answer.Reply);
                break;
            case RespondWithBatches answer:
                Send(answer);
                break;
            case RespondWithSnapshot answer:
                Send(answer);
                break;
            case ChangeRole { Role: RaftRole.Leader } won:
                _promises.OnLeader(Key.Node, won.Epoch, _electedWith, Disk);
                break;
            case MoveHighWatermark moved:
                _promises.OnCommitted(Key.Node, Disk, moved.To);
                break;
            case InstallSnapshot install:
                var snapshot = _promises.Snapshot(install.Snapshot);
                Disk.Install(snapshot);
                Do(core => core.OnSnapshotInstalled(_network.Now, snapshot.Id, snapshot.Voters));
                break;
            case var change:
                ChangeLog(change);
                break;
        }
    }

    private void ChangeLog(RaftEffect effect)
    {
        switch (effect)
        {
            case AppendBatches append:
                foreach (var batch in append.Batches)
                {
                    Append(batch);
                }
                break;
            case AppendLeaderChange change:
                Append(new LogBatch(change.Epoch, change.At, change.End, new byte[] { 1 })
                {
                    Voters = change.IsNamingVoters ? change.Voters : null,
                });
                break;
            case AppendVoters append:
                Append(new LogBatch(append.Epoch, append.At, append.End, new byte[] { 2 })
                {
                    Voters = append.Voters,
                });
                break;
            case TruncateLog truncate:
                _promises.OnTruncating(Key.Node, Disk, truncate.End);
                Disk.Truncate(truncate.End);
                break;
        }
    }

    private void Append(LogBatch batch) => _promises.OnAppended(Key.Node, Disk.Append(batch));

    private void Send(QuorumCall call)
    {
        if (call is VoteCall { IsPreVote: false } vote)
        {
            _promises.OnVote(Key, vote.Epoch, Key);
        }
        _network.Send(new RaftMessage(Key.Node, Life, call.To.Node, call));
    }

    private void Send(long token, QuorumResponse answer)
    {
        if (answer is QuorumVoteResponse { IsGranted: true }
            && _network.Question(token).Call is VoteCall { IsPreVote: false } vote)
        {
            _promises.OnVote(Key, vote.Epoch, vote.From);
        }
        _network.Answer(token, answer);
    }

    private void Send(RespondWithBatches answer)
    {
        if (Core.Role != RaftRole.Leader || Core.State.Epoch != answer.Reply.Epoch)
        {
            return;
        }
        var batches = Disk.Entries
            .Where(entry => entry.Batch.Start >= answer.Start && entry.End <= Disk.FlushedEnd)
            .Take(1 + _random.Below(3))
            .Select(static entry => entry.Batch)
            .ToList();
        _network.Answer(answer.Token, answer.Reply with { Batches = batches });
    }

    private void Send(RespondWithSnapshot answer)
    {
        var call = answer.Call;
        _network.Answer(answer.Token, Disk.Snapshot?.Id != call.Snapshot
            ? new QuorumResponse(ErrorCode.SnapshotNotFound, Core.State.Epoch, Core.State.Leader)
            : new QuorumSnapshotResponse(
                Core.State.Epoch, Key.Node, call.Snapshot, SnapshotBytes, call.Position, new byte[1]));
    }
}
