using System;
using System.Collections.Generic;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Wire;

namespace Testbed.Node.Quorum;

/// <summary>
/// This node's replica of the metadata log, and the node's only interface to the KRaft quorum. A majority
/// commits appended records, and all nodes receive them in the same order. <see cref="RaftCore"/> makes the
/// decisions; this class connects it to the disk, the network and the clock.
/// </summary>
/// <remarks>
/// <para>
/// A fetched snapshot is validated in full before it gets its final file name.
/// </para>
/// <para>
/// A new leader accepts appends only after its IMetadataListener has received all records of earlier epochs.
/// </para>
/// </remarks>
internal sealed class MetadataQuorum : IWork, IPeerResponseSink, ILogListener
{
    /// <summary>Kafka's topic name for the metadata log.</summary>
    public const string Topic = QuorumLog.Topic;

    /// <summary>The name of the metadata partition's directory inside a log directory.</summary>
    public const string Directory = QuorumLog.Directory;

    private readonly IShard _shard;
    private readonly QuorumSettings _settings;
    private readonly IMetadataListener _listener;
    private readonly QuorumLog _log;
    private readonly RaftCore _core;
    private readonly EffectRunner _effects;
    private readonly CommittedLog _committed;
    private readonly PendingAppends _appends;
    private readonly BatchMaker _batches;
    private readonly SnapshotKeeper _snapshots;
    private readonly QuorumPeers _peers;
    private readonly IdRefusals _refusals;
    private bool _isTakingSnapshot;
    private bool _isStopped;
    private TimerId _timer;
    private Instant _armedFor = Instant.Never;    // at or before the core's deadline

    internal MetadataQuorum(
        IShard shard,
        QuorumSettings settings,
        IMetadataListener listener,
        QuorumLog log,
        SnapshotStore snapshots,
        RaftCore core)
    {
        _shard = shard;
        _settings = settings;
        _listener = listener;
        _log = log;
        _core = core;
        _appends = new PendingAppends(shard);
        _committed = new CommittedLog(shard, log, listener, _appends);
        _snapshots = new SnapshotKeeper(shard, log, snapshots) { Retention = settings.Retention };
        _peers = new QuorumPeers(shard, settings, this);
        _refusals = new IdRefusals(shard, settings);
        _effects = new EffectRunner(shard, log, _snapshots, core, _peers, _committed, Do)
        {
            OlderLeaderFound = settings.OlderLeaderFound,
        };
        _batches = new BatchMaker(shard);
        log.Listen(this);
    }

    /// <summary>
    /// Delivers the latest snapshot to the listener, then starts taking part in the quorum.
    /// </summary>
    /// <param name="snapshot">Null if there is none.</param>
    /// <param name="guard">Set if the replica must first wait until this guard has found its quorum.</param>
    internal void Start(MetadataSnapshot? snapshot, SettingsGuard? guard = null)
    {
        if (snapshot is not null)
        {
            _committed.OnSnapshot(snapshot);
        }
        if (_shard.Trace.IsListening)
        {
            _shard.Trace.Emit(new QuorumStateRead(_core.State));
        }
        if (guard is null)
        {
            TakePart();
        }
        else
        {
            _ = TakePartAfter(guard);
        }
    }

    /// <summary>The node id and directory id of this replica.</summary>
    public ReplicaKey Self => _core.Self;

    public string ClusterId => _settings.ClusterId;

    /// <inheritdoc cref="QuorumSettings.Incarnation"/>
    internal Uuid Incarnation => _settings.Incarnation;

    internal RaftTimeouts Timeouts => _settings.Timeouts;

    /// <summary>True while the replica stays silent, because its settings name other controllers.</summary>
    internal bool IsHeldBack { get; private set; }

    /// <summary>The current leader as known to this node; None if unknown.</summary>
    public NodeId Leader => _core.Leader;

    /// <inheritdoc cref="RaftCore.LiveLeader"/>
    public NodeId LiveLeader => _core.LiveLeader;

    /// <summary>Counts the fetches that a leader has served. One fetch runs at a time.</summary>
    internal long ServedFetchCount { get; private set; }

    public LeaderEpoch Epoch => _core.State.Epoch;

    public VoterSet Voters => _core.Voters;

    /// <summary>
    /// kraft.version: 1 if the voters are stored in the log, 0 if they are configured statically.
    /// </summary>
    public short KRaftVersion => Voters.IsDynamic ? (short)1 : (short)0;

    /// <summary>All records below this offset are committed and flushed locally.</summary>
    public Offset HighWatermark => _core.HighWatermark;

    public Offset LogEnd => _core.Log.End;

    internal Offset FlushedEnd => _log.WrittenEnd;

    internal WriteWaits Waits => _log.Waits;

    /// <summary>The total size of the batches delivered to the listener since this process started.</summary>
    public long CommittedBytes => _committed.DeliveredBytes;

    /// <summary>
    /// The records of bootstrap.checkpoint, with which a new cluster starts; empty if none.
    /// </summary>
    public IReadOnlyList<IMetadataRecord> BootstrapRecords { get; internal init; } = [];

    /// <summary>
    /// The changes of SCRAM credentials that were on the disk at the start, committed or not, oldest first.
    /// </summary>
    public IReadOnlyList<IMetadataRecord> StoredCredentials { get; internal init; } = [];

    /// <inheritdoc cref="QuorumSettings.Security"/>
    public ConnectionSecurity Security => _settings.Security;

    /// <summary>
    /// The replication progress of the other replicas; empty unless this node is the leader.
    /// </summary>
    public IReadOnlyCollection<ReplicaProgress> Progress => _core.Progress;

    internal bool IsRunning => !_isStopped && _log.Problem is null;

    /// <summary>True if this node leads, has reported that to the listener, and is not stopping.</summary>
    private bool CanAppend => !_isStopped
        && _log.Problem is null
        && _core.Role == RaftRole.Leader
        && _committed.LeadingEpoch == Epoch;

    /// <summary>
    /// Appends the records as one atomic batch. The result is NotLeader until the listener has been notified
    /// that this node leads.
    /// </summary>
    public EngineOp<AppendOutcome> Append(IReadOnlyList<IMetadataRecord> records) =>
        Append(records, _settings.VersionOf);

    internal EngineOp<AppendOutcome> Append(
        IReadOnlyList<IMetadataRecord> records, Func<IMetadataRecord, short> versionOf)
    {
        Invariant.Assert(records.Count > 0);
        LogBatch? batch = null;
        if (CanAppend)
        {
            var bytes = _batches.Records(records, versionOf);
            Do(core => batch = core.Append(_shard.Now, bytes, records.Count));
        }
        if (batch is not null)
        {
            return _appends.Add(batch.End);
        }
        var refused = new EngineOp<AppendOutcome>(_shard);
        refused.Complete(AppendOutcome.NotLeader);
        return refused;
    }

    /// <summary>
    /// Completes with Committed when all earlier appends are committed. Fails if this node has lost
    /// leadership or is stopping, because its decisions may then depend on records that were never appended.
    /// </summary>
    public EngineOp<AppendOutcome> WaitForAppended()
    {
        if (CanAppend && _committed.Delivered.End < LogEnd)
        {
            return _appends.Add(LogEnd);
        }
        var done = new EngineOp<AppendOutcome>(_shard);
        done.Complete(CanAppend ? AppendOutcome.Committed : AppendOutcome.NotLeader);
        return done;
    }

    /// <summary>
    /// Adds a caught-up replica to the voters (KIP-853). Like <see cref="RemoveVoter"/> and
    /// <see cref="UpdateVoter"/>, returns None once the change is committed.
    /// </summary>
    public EngineTask<ErrorCode> AddVoter(Voter voter) => Change(core => core.AddVoter(_shard.Now, voter));

    public EngineTask<ErrorCode> RemoveVoter(ReplicaKey voter) =>
        Change(core => core.RemoveVoter(_shard.Now, voter));

    public EngineTask<ErrorCode> UpdateVoter(Voter voter) =>
        Change(core => core.UpdateVoter(_shard.Now, voter));

    /// <summary>
    /// Upgrades kraft.version from 0 to 1, which stores the voters in the log and lets them change. Returns
    /// None once that is committed, or RequestTimedOut if a voter has not fetched in this epoch.
    /// </summary>
    public async EngineTask<ErrorCode> UpgradeToDynamic()
    {
        if (!Voters.IsDynamic)
        {
            return await Change(core => core.UpgradeToDynamic(_shard.Now));
        }
        return await WaitForAppended() == AppendOutcome.Committed
            ? ErrorCode.None
            : ErrorCode.NotLeaderOrFollower;
    }

    /// <summary>
    /// Writes a snapshot, so that older log segments can be deleted. <paramref name="records"/> must rebuild
    /// all metadata up to the last batch delivered to the listener. Returns false if there is nothing new,
    /// another snapshot is being written or installed, the node has stopped, or the write fails.
    /// </summary>
    public EngineTask<bool> TakeSnapshot(IReadOnlyList<IMetadataRecord> records) =>
        TakeSnapshot(records, _settings.VersionOf);

    internal async EngineTask<bool> TakeSnapshot(
        IReadOnlyList<IMetadataRecord> records, Func<IMetadataRecord, short> versionOf)
    {
        var last = _core.Log.Snapshot;
        var snapshot = SnapshotOf(records);
        if (_isTakingSnapshot || _isStopped || _committed.IsPaused || snapshot.Id.End <= last.End)
        {
            return false;
        }
        _isTakingSnapshot = true;
        _shard.Trace.Mark("quorum-snapshot-begun");
        var isTaken = await _snapshots.Take(snapshot, last, versionOf);
        _isTakingSnapshot = false;
        _shard.Trace.Mark("quorum-snapshot-taken");
        // During the write, a newer snapshot may have been fetched or may have begun to replace the log.
        if (isTaken && _core.Log.Snapshot == last && _log.Start <= snapshot.Id.End)
        {
            Do(core => core.OnSnapshotTaken(snapshot.Id, _log.Start));
        }
        return isTaken;
    }

    /// <summary>
    /// Reads the files that a start needs. Returns null if they are sound, or no longer used.
    /// </summary>
    internal async EngineTask<MetadataDamage?> FindDamage() =>
        IsRunning && await _snapshots.FindDamage(() => _core.Log.Snapshot) is { } damage && IsRunning
            ? damage
            : null;

    /// <summary>
    /// Like <see cref="TakeSnapshot(IReadOnlyList{IMetadataRecord})"/>, but also writes a snapshot that has
    /// nothing new. It then ends the active segment, and deletes all files that the snapshot makes needless.
    /// </summary>
    internal async EngineTask<bool> ReplaceLog(
        IReadOnlyList<IMetadataRecord> records, Func<IMetadataRecord, short> versionOf)
    {
        var snapshot = SnapshotOf(records);
        if (!IsRunning || _isTakingSnapshot || _committed.IsPaused || snapshot.Id.End == Offset.Zero
            || !await (snapshot.Id == _core.Log.Snapshot
                ? _snapshots.Write(snapshot, versionOf)
                : TakeSnapshot(records, versionOf))
            || !IsRunning || !await _log.Roll() || _core.Log is { IsReplaced: true }
            || _core.Log.Snapshot != snapshot.Id)
        {
            return false;
        }
        Do(static core => core.TrimToSnapshot());
        if (!IsRunning || _core.Log.Start != snapshot.Id.End)
        {
            return false;
        }
        _shard.Trace.Mark("quorum-log-replaced");
        await _snapshots.DeleteBelow(snapshot.Id.End);
        return true;
    }

    internal async EngineTask<bool> RewriteBootstrap() => IsRunning
        && await _snapshots.WriteBootstrap(new(default, BootstrapRecords, null), _settings.VersionOf);

    /// <summary>Has the action called when this leader cannot read what another replica fetches.</summary>
    internal void WhenDamaged(Action action) => _effects.DamageFound += action;

    internal void Resign() => Do(core => core.Resign(_shard.Now));

    /// <summary>
    /// Resigns leadership if there are other voters, stops taking part in the quorum, and flushes the log.
    /// Returns false if the flush fails.
    /// </summary>
    public async EngineTask<bool> Stop()
    {
        if (Voters.Count > 1)
        {
            Resign();
        }
        _isStopped = true;
        await _effects.WhenIdle();
        return await _log.Flush();
    }

    /// <summary>
    /// Handles a request from another replica. A fetch may wait for new data before its response.
    /// </summary>
    public void Handle(QuorumCall call, IQuorumCaller caller)
    {
        if (_isStopped || IsHeldBack || _log.Problem is not null)
        {
            // Send no epoch, because the latest epoch may not be durable and must then not be revealed.
            caller.Respond(new QuorumResponse(ErrorCode.KafkaStorageError, LeaderEpoch.None, NodeId.None));
            return;
        }
        var token = _effects.Keep(caller);
        Do(core => core.OnCall(_shard.Now, call, token));
    }

    /// <summary>
    /// Runs when the timer fires, at the core's deadline or at an earlier, obsolete deadline.
    /// </summary>
    void IWork.Run(long token)
    {
        _armedFor = Instant.Never;
        Do(core => core.OnTime(_shard.Now));
    }

    /// <summary>Whether this address of a voter may belong to the original of a cloned cluster.</summary>
    internal bool Avoids(NodeId voter, NetworkAddress address) => _peers.Avoids(voter, address);

    /// <inheritdoc cref="QuorumPeers.ServingAddress"/>
    internal NetworkAddress? ServingAddress(NodeId leader) => _peers.ServingAddress(leader, Epoch);

    void IPeerResponseSink.OnResponse(QuorumCall call, QuorumResponse? response)
    {
        ServedFetchCount += response is QuorumFetchResponse ? 1 : 0;
        _refusals.OnResponse(response, hasLeader: LiveLeader != NodeId.None);
        if (response is not null && IdRefusals.IsRefusal(response.Error))
        {
            response = null;    // a campaign must not take the refusal for a judgement of the log
        }
        if (response is QuorumFetchResponse or QuorumVoteResponse { IsGranted: true } && call.Epoch < Epoch)
        {
            _shard.Trace.Mark(call is VoteCall ? "vote-of-old-epoch" : "metadata-of-old-epoch");
        }
        Do(core => core.OnResponse(_shard.Now, call, response));
    }

    void ILogListener.OnWritten(PartitionLog log, long addedBytes) =>
        Do(core => core.OnFlushed(_shard.Now, log.WrittenEnd));

    void ILogListener.OnOffline(PartitionLog log)
    {
        _appends.OnEpochLost(Offset.Zero);
        _listener.OnFailed(log.OfflineReason!);
    }

    private MetadataSnapshot SnapshotOf(IReadOnlyList<IMetadataRecord> records)
    {
        var voters = _core.VotersAt(_committed.Delivered.End);
        return new(_committed.Delivered, records, voters.IsDynamic ? voters : null);
    }

    private async EngineTask TakePartAfter(SettingsGuard guard)
    {
        IsHeldBack = true;
        _shard.Trace.Mark("quorum-held-back");
        await guard.AwaitQuorum(Voters);
        if (guard.AreStoredSilent)
        {
            _peers.Avoid(Voters);
        }
        IsHeldBack = false;
        TakePart();
    }

    private void TakePart()
    {
        // Report the initial role, because a restarted follower resumes following its saved leader.
        _committed.OnRole(new ChangeRole(_core.Role, Epoch, Leader));
        Do(core => core.OnTime(_shard.Now));
    }

    private async EngineTask<ErrorCode> Change(Func<RaftCore, ErrorCode> change)
    {
        var error = ErrorCode.NotLeaderOrFollower;
        Do(core => error = change(core));
        if (error != ErrorCode.None)
        {
            return error;
        }
        return await _appends.Add(_core.Log.End) == AppendOutcome.Committed
            ? ErrorCode.None
            : ErrorCode.NotLeaderOrFollower;
    }

    private void Do(Action<RaftCore> input)
    {
        if (_isStopped || IsHeldBack || _log.Problem is not null)
        {
            return;    // votes and records can no longer be made durable
        }
        input(_core);
        _effects.Add(_core.TakeEffects());
        if (_core.Deadline < _armedFor)
        {
            _shard.Cancel(_timer);
            _armedFor = _core.Deadline;
            _timer = _shard.SetTimer(_armedFor, this, 0);
        }
    }
}

/// <summary>The result of appending records to the metadata log.</summary>
internal enum AppendOutcome
{
    /// <summary>The records are committed and have been delivered to the listener.</summary>
    Committed,

    /// <summary>
    /// Nothing was appended, because this node is not the leader or is not ready to lead yet.
    /// </summary>
    NotLeader,

    /// <summary>
    /// This node lost leadership before the commit. The records may still be committed, all or none.
    /// </summary>
    Unknown,
}

/// <summary>The sender of a Raft request. The quorum gives it exactly one response.</summary>
internal interface IQuorumCaller
{
    void Respond(QuorumResponse response);
}
