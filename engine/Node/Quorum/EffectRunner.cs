using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.Quorum;

/// <summary>
/// Executes the effects (I/O commands) of <see cref="RaftCore"/> in order. Election state writes, truncations
/// and snapshot writes complete before the next effect starts. Log appends are not awaited, nor are the disk
/// reads that serve fetches. Results go back to the core through <paramref name="input"/>.
/// </summary>
internal sealed class EffectRunner(
    IShard shard,
    QuorumLog log,
    SnapshotKeeper snapshots,
    RaftCore core,
    QuorumPeers peers,
    CommittedLog committed,
    Action<Action<RaftCore>> input)
{
    private const int VotesWithheldBeforeTold = 5;

    private readonly Queue<RaftEffect> _effects = new();
    private readonly BatchMaker _batches = new(shard);
    private readonly Dictionary<long, IQuorumCaller> _callers = [];    // by token
    private long _calls;
    private bool _isRunning;
    private int _votesWithheld;
    private Instant _mayStepAsideAt;

    public Action? DamageFound { get; set; }

    /// <inheritdoc cref="QuorumSettings.OlderLeaderFound"/>
    public Action<NodeId>? OlderLeaderFound { get; init; }

    /// <summary>
    /// Stores a caller until its response is ready, and returns the token that identifies it.
    /// </summary>
    public long Keep(IQuorumCaller caller)
    {
        _callers.Add(_calls, caller);
        return _calls++;
    }

    public void Add(IReadOnlyList<RaftEffect> effects)
    {
        foreach (var effect in effects)
        {
            _effects.Enqueue(effect);
        }
        if (!_isRunning && _effects.Count > 0)
        {
            _isRunning = true;
            _ = Run();
        }
    }

    /// <summary>Completes when no queued effect is being executed.</summary>
    public async EngineTask WhenIdle()
    {
        while (_isRunning)
        {
            await shard.Delay(1);
        }
    }

    private async EngineTask Run()
    {
        while (log.Problem is null && _effects.TryDequeue(out var effect))
        {
            switch (effect)
            {
                case SaveState save:
                    if (await log.SaveState(save.State))
                    {
                        shard.Trace.EmitIfListening(new QuorumStateSaved(save.State));
                    }
                    break;
                case TruncateLog truncate:
                    shard.Trace.Mark("quorum-log-cut");
                    await log.Truncate(truncate.End);
                    log.CheckTruncatedTo(truncate.End);
                    break;
                case StoreSnapshotPart part:
                    await snapshots.Keep(part);
                    break;
                case InstallSnapshot install:
                    committed.Pause();
                    await Install(install.Snapshot);
                    committed.Resume();
                    break;
                default:
                    ActionOf(effect).Invoke();
                    break;
            }
        }
        _isRunning = false;
    }

    /// <summary>
    /// Returns the work of an effect that is not awaited. This is a switch expression without a default,
    /// because only then does the compiler demand a case for each kind of effect.
    /// </summary>
    private Action ActionOf(RaftEffect effect) => effect switch
    {
        Ask ask => () => peers.Ask(ask.Call, core.Voters),
        RememberLeader told => () => peers.OnLeader(told.Leader, told.Endpoint.Address, core.Voters),
        WithholdVote vote => () => OnVoteWithheld(vote.Candidate),
        RefuseLeader refusal => () => OnLeaderRefused(refusal.Leader),
        SendResponse response => () => Respond(response.Token, response.Reply),
        RespondWithBatches response => () => _ = Respond(response),
        RespondWithSnapshot response => () => _ = Respond(response),
        ChangeRole change => () => OnRole(change),
        MoveHighWatermark moved => () => OnCommitted(moved.To),
        AppendBatches append => () => Append(append),
        AppendLeaderChange change => () => Append(change),
        AppendVoters change => () => Append(change),
        SaveState or TruncateLog or StoreSnapshotPart or InstallSnapshot =>
            throw new InvariantException($"{effect} must be awaited"),
    };

    /// <summary>
    /// Counts the votes that this replica refused because it started on an empty disk. Warns once, and only
    /// after several refusals, so that a candidate that succeeds on its next attempt causes no warning.
    /// </summary>
    private void OnVoteWithheld(NodeId candidate)
    {
        if (++_votesWithheld == VotesWithheldBeforeTold)
        {
            shard.Trace.Mark("quorum-vote-withheld");
            shard.Trace.EmitIfListening(new QuorumVoteWithheld(candidate));
        }
    }

    private void OnLeaderRefused(NodeId leader)
    {
        Invariant.Assert(OlderLeaderFound is not null);
        OlderLeaderFound(leader);
    }

    private void OnRole(ChangeRole change)
    {
        shard.Trace.EmitIfListening(new QuorumRoleChanged(change.Role, change.Epoch, change.Leader));
        committed.OnRole(change);
    }

    private void OnCommitted(Offset end)
    {
        shard.Trace.EmitIfListening(new QuorumCommitted(end));
        committed.OnCommitted(end);
    }

    private void Append(AppendBatches append)
    {
        foreach (var batch in append.Batches)
        {
            log.Append(batch);
        }
    }

    private void Append(AppendLeaderChange change)
    {
        var first = _batches.LeaderChange(change, core.Self.Node);
        log.Append(new LogBatch(change.Epoch, change.At, change.End, first));
    }

    private void Append(AppendVoters change)
    {
        log.Append(new LogBatch(change.Epoch, change.At, change.End, _batches.Voters(change)));
        shard.Trace.EmitIfListening(new VotersAppended(change.Epoch, change.At, change.Voters));
    }

    private void Respond(long token, QuorumResponse reply)
    {
        var isOwed = _callers.Remove(token, out var caller);
        Invariant.Assert(isOwed);
        var leader = core.Voters.Find(reply.Leader);
        caller!.Respond(leader is { Endpoints: [var endpoint, ..] }
            ? reply with { LeaderAddress = endpoint.Address }
            : reply);
    }

    private async EngineTask Respond(RespondWithBatches response)
    {
        var batches = response.Start >= log.Start
            ? await log.Read(response.Start, log.WrittenEnd)
            : null;
        // The log may have been truncated during the read, unless this replica still leads the same epoch.
        var isLeading = core.Role == RaftRole.Leader && core.State.Epoch == response.Reply.Epoch;
        var reply = (isLeading, batches) switch
        {
            (false, _) => Plain(ErrorCode.NotLeaderOrFollower),
            (_, null) when core.Log.Snapshot.End > response.Start =>
                response.Reply with { Snapshot = core.Log.Snapshot },
            (_, null) => Plain(ErrorCode.KafkaStorageError),
            _ => response.Reply with { Batches = batches },
        };
        Respond(response.Token, reply);
        if (reply.Error == ErrorCode.KafkaStorageError)
        {
            DamageFound?.Invoke();    // a new snapshot takes the place of the records
        }
    }

    /// <summary>
    /// Lets another voter serve the snapshot that this one cannot read. That happens seldom, because the next
    /// leader may be damaged too.
    /// </summary>
    private void StepAside()
    {
        const long PauseMs = 600_000;
        if (shard.Now >= _mayStepAsideAt)
        {
            _mayStepAsideAt = shard.Now.PlusMs(PauseMs);
            shard.Trace.Mark("controller-meets-damage");
            DamageFound?.Invoke();
            if (core.Voters.Count > 1)
            {
                input(it => it.Resign(shard.Now));
            }
        }
    }

    private async EngineTask Respond(RespondWithSnapshot response)
    {
        Respond(response.Token, await snapshots.Read(response.Call, Plain(ErrorCode.None)));
        if (response.Call.Position == 0 && await snapshots.IsDamaged(response.Call.Snapshot))
        {
            StepAside();
        }
    }

    private async EngineTask Install(SnapshotId id)
    {
        if (await snapshots.Install(id) is { } snapshot)
        {
            shard.Trace.Mark("quorum-snapshot-fetched");
            committed.OnSnapshot(snapshot);
            input(core => core.OnSnapshotInstalled(shard.Now, id, snapshot.Voters));
        }
        else
        {
            input(core => core.OnSnapshotRefused(shard.Now));
        }
    }

    private QuorumResponse Plain(ErrorCode error) => new(error, core.State.Epoch, core.Leader);
}
