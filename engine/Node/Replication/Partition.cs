using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Settings;
using Testbed.Wire;

namespace Testbed.Node.Replication;

/// <summary>
/// This node's replica of a partition: its log, its role, its high watermark and the requests that wait for
/// it. While this node leads, <see cref="LeaderCore"/> computes the ISR and the high watermark.
/// </summary>
internal sealed class Partition : ILogListener
{
    private readonly ReplicaIdentity _self;
    private Offset _highWatermark;    // used only while this node is not the leader

    // All replicas have compacted their logs below this offset. It never exceeds the log end offset.
    private Offset _compactedByAll;
    private Assignment? _next;        // a leadership that begins when the log is unlocked
    private IKeptNumber? _end;        // the log end, saved to detect lost records after a restart
    private bool _isTruncating;

    internal Partition(
        TopicPartition name,
        Uuid topicId,
        PartitionLog log,
        IKeptNumber? end,
        TopicSettings settings,
        ReplicaIdentity self)
    {
        Name = name;
        TopicId = topicId;
        Log = log;
        Settings = settings;
        _end = end;
        _self = self;
        Waits = new PartitionWaits(this, self.Shard);
        log.Listen(this);
        if (!log.IsOffline)
        {
            _self.Shard.Trace.EmitIfListening(
                new PartitionOpened(name, topicId, log.StartOffset, log.EndOffset));
            LacksRecords = log.LacksRecords || log.LacksStart || end?.Before > log.EndOffset.Value;
            KeepEnd();
            // Cap the saved high watermark at the log end. If a crash lost committed records, new records at
            // the same offsets are not committed yet.
            MoveHighWatermark(Offset.Min(log.LogDir.HighWatermarks.Of(name), log.EndOffset));
            Waits.OnRecovered(HighWatermark < log.EndOffset ? log.SizeBytes : 0);
        }
    }

    public TopicPartition Name { get; }

    public Uuid TopicId { get; }

    internal ReplicaId Id => new(TopicId, Name.Partition);

    /// <summary>The replica's log. It is replaced when the replica moves to another log directory.</summary>
    public PartitionLog Log { get; private set; }

    /// <summary>The requests that wait for this partition.</summary>
    public PartitionWaits Waits { get; }

    internal RestingReaders Resting { get; } = new();

    internal RetryWindow Retries { get; } = new();

    /// <summary>The latest leader epoch that this node knows, whether as leader or as follower.</summary>
    public LeaderEpoch Epoch { get; private set; } = LeaderEpoch.None;

    /// <summary>The leader state, or null while this node is not the leader.</summary>
    public LeaderCore? Leading { get; private set; }

    public bool IsLeader => Leading is not null;

    /// <summary>
    /// True while the log is locked for a truncation or a move to another log directory. Nothing is appended
    /// during that time.
    /// </summary>
    public bool IsLocked { get; private set; }

    public TopicSettings Settings { get; private set; }

    /// <summary>Records below this offset are committed, and consumers may read them.</summary>
    public Offset HighWatermark =>
        Leading?.HighWatermark ?? Offset.Max(Log.StartOffset, Offset.Min(_highWatermark, Log.WrittenEnd));

    /// <summary>
    /// The limit for read_committed consumers. Every transaction below it is committed or aborted (KIP-98).
    /// An open transaction can begin below the log start offset, because deletion does not wait for it.
    /// </summary>
    public Offset LastStableOffset =>
        Offset.Max(Offset.Min(Log.StartOffset, HighWatermark), Log.Producers.LastStableOffset(HighWatermark));

    /// <summary>The offset below which this replica has compacted its log.</summary>
    public Offset CompactedEnd => Log.LogDir.CleanerOffsets.Find(Name) ?? Offset.Zero;

    /// <summary>
    /// True once the topic is deleted or the replica is reassigned away. The object must no longer be used.
    /// </summary>
    public bool IsRemoved { get; private set; }

    /// <summary>
    /// True if the log is shorter than before the restart, because files were deleted or replaced by older
    /// copies. It stays true until the loss is reported to the controller.
    /// </summary>
    public bool LacksRecords { get; private set; }

    /// <summary>True if the disk had no room for the records of the last response from a leader.</summary>
    internal bool HasRefusedCopies { get; set; }

    /// <summary>True when this node leads and the ISR is large enough to commit records.</summary>
    public bool HasEnoughInSync => Leading?.HasEnoughInSync(Terms) ?? false;

    /// <summary>
    /// The lowest log start offset of the replicas that may lead next; null on a follower.
    /// </summary>
    internal Offset? LowWatermark => Leading?.LowWatermark(Log.StartOffset, MayElectOutsideIsr);

    /// <summary>True if this node leads, but may have been replaced. See <see cref="PeerSilence"/>.</summary>
    internal bool IsCutOff => _self.Silence.LacksController
        && Leading is { Followers.Count: > 0 } leading
        && (leading.Assignment.Isr.Count > 1 || leading.Proposed is not null || MayElectOutsideIsr)
        && _self.Silence.HasLost(leading.Followers);

    /// <summary>Below min.insync.replicas, replicas that have left the ISR stay eligible (KIP-966).</summary>
    private bool MayElectOutsideIsr => !HasEnoughInSync || Settings.AllowsUncleanElection;

    private LeaderSettings Terms =>
        new(_self.LagMaxMs, Settings.MinInSyncReplicas) { Demoted = _self.Demoted };

    /// <summary>
    /// Returns the place in which a replica on this disk keeps its log end across restarts.
    /// </summary>
    internal static IKeptNumber KeptEnd(IDisk disk, TopicPartition name, Uuid topicId) =>
        disk.Keep($"{name} {topicId}");

    /// <summary>
    /// Makes this node the leader, or updates the replicas and the ISR if it already leads in this epoch.
    /// </summary>
    public void Lead(Assignment assignment)
    {
        Resting.Rouse();
        if (IsLocked && !IsLeader)
        {
            _next = assignment;
        }
        else if (Leading is { } leading && assignment.LeaderEpoch == Epoch)
        {
            leading.OnAssigned(assignment, _self.Now);
            OnReplicasChanged();
        }
        else if (assignment.LeaderEpoch > Epoch || !IsLeader)
        {
            Begin(assignment);
        }
    }

    /// <summary>
    /// Makes this node a follower; the partition may have no leader. If this node was the leader, waiting
    /// requests fail with NOT_LEADER_OR_FOLLOWER.
    /// </summary>
    public void Follow(LeaderEpoch epoch)
    {
        _next = null;
        if (epoch < Epoch || (epoch == Epoch && !IsLeader))
        {
            return;
        }
        Resting.Rouse();
        Epoch = epoch;
        _self.Shard.Trace.EmitIfListening(new FollowingBegan(Name, TopicId, Epoch));
        if (Leading is { } leading)
        {
            (_highWatermark, Leading) = (leading.HighWatermark, null);
            Waits.Fail(ErrorCode.NotLeaderOrFollower);
            _self.OnRoleChanged(this);
        }
    }

    public void Apply(TopicSettings settings)
    {
        Settings = settings;
        Log.Apply(settings.Log);
    }

    /// <summary>Appends a validated batch. The lease retains the buffer that contains the batch.</summary>
    public AppendedBatch Append(Memory<byte> batch, Lease? owner) => Log.Append(batch, owner, Epoch);

    /// <summary>Records a fetch by a follower that has all records below <paramref name="from"/>.</summary>
    public void OnFetched(int broker, long brokerEpoch, Offset from, Offset logStart)
    {
        if (Leading is { } leading)
        {
            if (leading.Find(broker)?.HasReported(brokerEpoch, from, logStart) == false)
            {
                Resting.Rouse();
            }
            if (leading.OnFetched(broker, brokerEpoch, from, logStart, _self.Now))
            {
                _self.Shard.Trace.EmitForAppend(new FollowerFetched(Name, Epoch, new NodeId(broker), from));
            }
            OnReplicasChanged();
            if (leading.Find(broker) is { IsInIsr: false } or { LacksRoom: true })
            {
                _self.IsrKeeper?.OnOutOfSyncFetch(this);
            }
        }
    }

    /// <summary>
    /// Rechecks the high watermark and waiting requests after a change of the ISR, the active brokers or a
    /// follower's progress.
    /// </summary>
    public void OnReplicasChanged()
    {
        if (IsLeader)
        {
            Commit();
            Waits.OnReplicasChanged();
        }
    }

    /// <summary>Records that a follower has compacted its log below <paramref name="end"/>.</summary>
    public void OnCompacted(int broker, Offset end)
    {
        if (Leading?.Find(broker) is { } follower && follower.CompactedEnd != end)
        {
            Resting.Rouse();
            Leading.OnCompacted(broker, end);
        }
    }

    /// <summary>
    /// Updates and returns the offset below which every replica has compacted its log. Only tombstones and
    /// transaction markers below it may be removed. Otherwise deleted or aborted records could reappear from
    /// a replica that still has them.
    /// </summary>
    public Offset AdvanceCompactedByAll() => _compactedByAll = Offset.Max(
        _compactedByAll, Leading?.CompactedByAll(CompactedEnd) ?? Offset.Zero);

    /// <summary>Returns the result of <see cref="AdvanceCompactedByAll"/> so far.</summary>
    internal Offset KnownCompactedByAll() => _compactedByAll;

    /// <summary>
    /// Stores the leader's value of the offset below which all replicas have compacted. The value is capped
    /// at the local log end. Otherwise, if this replica became leader, its new records would count as
    /// compacted already.
    /// </summary>
    public void OnCompactedByAll(Offset end) =>
        _compactedByAll = Offset.Max(_compactedByAll, Offset.Min(end, Log.EndOffset));

    /// <summary>Returns a new ISR to request from the controller, or null if there is none.</summary>
    public IReadOnlyList<int>? ProposeIsr()
    {
        Leading?.LogStart = Log.StartOffset;
        return Leading?.Propose(Terms, _self.Now);
    }

    /// <summary>Advances a follower's high watermark to the value from the leader's fetch response.</summary>
    public void OnLeaderHighWatermark(Offset committed)
    {
        if (!IsLeader && committed > _highWatermark)
        {
            MoveHighWatermark(committed);
            Waits.OnCommitted(HighWatermark, isAll: HighWatermark == Log.WrittenEnd);
        }
    }

    /// <summary>
    /// Locks the log against appends until <see cref="Unlock"/>. Returns false if it is already locked.
    /// </summary>
    public bool TryLock()
    {
        var isFree = !IsLocked;
        IsLocked = true;
        return isFree;
    }

    /// <summary>
    /// Called before the log is truncated. Lowers the high watermark, so that the removed records are no
    /// longer read. Also lowers the offset below which all replicas have compacted, because new, uncompacted
    /// records will reuse the removed offsets.
    /// </summary>
    public void OnTruncating(Offset to)
    {
        Resting.Rouse();
        _highWatermark = Offset.Min(_highWatermark, to);
        _compactedByAll = Offset.Min(_compactedByAll, to);
        _isTruncating = true;
        if (!LacksRecords)
        {
            _end?.Set(to.Value, synced: 0);    // the log may end below the target afterwards
        }
    }

    /// <summary>
    /// Unlocks the log, and begins a leadership that was deferred while the log was locked.
    /// </summary>
    public void Unlock()
    {
        Resting.Rouse();
        (IsLocked, _isTruncating) = (false, false);
        _highWatermark = HighWatermark;
        KeepEnd();
        if (_next is { } next)
        {
            _next = null;
            Lead(next);
        }
    }

    /// <summary>Switches to the copy of the log in another log directory. The log stays locked.</summary>
    public void SwitchToLog(PartitionLog log)
    {
        Invariant.Assert(IsLocked && log.EndOffset == Log.EndOffset);
        log.AdvanceStart(Log.StartOffset);
        if (IsLeader)
        {
            log.Epochs.Assign(Epoch, log.EndOffset);
        }
        Log.KeptStart?.Forget();
        (Log.KeptStart, log.KeptStart) = (null, new(log.Disk, Name, TopicId));
        LogOpener.AcceptStart(log);
        Log = log;
        _end?.Forget();
        _end = KeptEnd(log.Disk, Name, TopicId);
        KeepEnd();
        log.Apply(Settings.Log);
        log.Listen(this);
        log.Producers.OnHighWatermark(HighWatermark);
        Waits.OnLogSwitched();
    }

    /// <summary>Called at the start if the log may have lost records that it had not synced.</summary>
    public void OnLossSuspected() => LacksRecords = true;

    /// <summary>Called once the controller knows that this replica may have lost records.</summary>
    public void OnLossReported()
    {
        LacksRecords = false;
        KeepEnd();
    }

    public void OnWritten(PartitionLog log, long addedBytes)
    {
        Leading?.OnWritten(log.WrittenEnd);
        Waits.OnWritten(log.WrittenEnd, addedBytes);
        if (log.StoredEnd == log.WrittenEnd)
        {
            OnStored();
        }
    }

    void ILogListener.OnSynced(PartitionLog log) => OnStored();

    void ILogListener.OnStartMoved() => Resting.Rouse();

    public void OnOffline(PartitionLog log)
    {
        if (log == Log)
        {
            Waits.Fail(ErrorCode.KafkaStorageError);
        }
    }

    /// <summary>Marks the replica as removed and fails waiting requests with the given error.</summary>
    public void BecomeRemoved(ErrorCode reason)
    {
        IsRemoved = true;
        _end?.Forget();
        Log.KeptStart?.Forget();
        (_end, Log.KeptStart) = (null, null);
        Waits.Fail(reason);
        _self.OnRoleChanged(this);
    }

    private void OnStored()
    {
        KeepEnd();
        if (Leading is { } leading)
        {
            leading.OnStored(Log.StoredEnd);
            Commit();
        }
    }

    /// <summary>
    /// Saves the log end offset, so that a shorter log is detected after a restart. While
    /// <see cref="LacksRecords"/> is true the old value stays, so that another restart detects the same loss
    /// again.
    /// </summary>
    private void KeepEnd()
    {
        if (!LacksRecords && !_isTruncating && !Log.IsOffline)
        {
            _end?.Set(Log.StoredEnd.Value, Log.SyncedEnd.Value);
        }
    }

    private void Begin(Assignment assignment)
    {
        if (assignment.LeaderEpoch > Epoch && !Log.IsOffline)
        {
            Log.Epochs.Assign(assignment.LeaderEpoch, Log.EndOffset);
        }
        Epoch = assignment.LeaderEpoch;
        Leading = new LeaderCore(
            _self.Node.Value,
            assignment,
            Log.EndOffset,
            Log.WrittenEnd,
            HighWatermark,
            _self.IsActive,
            _self.Now);
        Leading.OnStored(Log.StoredEnd);
        _self.Shard.Trace.EmitIfListening(
            new LeadershipBegan(Name, TopicId, Epoch, Leading.EpochStart, HighWatermark));
        Commit();
        _self.OnRoleChanged(this);
    }

    /// <summary>Advances the high watermark as far as possible and notifies waiting requests.</summary>
    private void Commit()
    {
        if (!Log.IsOffline && !_self.HoldsCommits && Leading!.Commit(Terms, _self.Now))
        {
            OnHighWatermark();
            var acknowledged = Waits.OnCommitted(HighWatermark, isAll: HighWatermark == Log.WrittenEnd);
            if (acknowledged != Offset.None)
            {
                _self.Shard.Trace.EmitForAppend(new AppendAcknowledged(Name, Epoch, acknowledged));
            }
        }
    }

    private void MoveHighWatermark(Offset to)
    {
        _highWatermark = to;
        OnHighWatermark();
    }

    private void OnHighWatermark()
    {
        Log.Producers.OnHighWatermark(HighWatermark);
        _self.Shard.Trace.EmitForAppend(new HighWatermarkMoved(Name, Epoch, IsLeader, HighWatermark));
    }
}
