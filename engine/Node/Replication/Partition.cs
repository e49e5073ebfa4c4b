using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Settings;
using Testbed.Wire;

namespace Testbed.Node.Replication;

/// <summary>
/// One partition that this node has a copy of: its log, who leads it, how far it is committed, and who waits
/// for more. What a leader decides is <see cref="LeaderCore"/>'s.
/// </summary>
public sealed class Partition : ILogListener
{
    private readonly ReplicaIdentity _self;
    private Offset _highWatermark;    // while another leads
    private Offset _compactedByAll;   // known before, or told by a leader; not beyond the log's end
    private Assignment? _next;        // to be led once the log is as it should be
    private IKeptNumber? _end;        // of the log, for the next process

    public Partition(
        TopicPartition name, Uuid topicId, PartitionLog log, TopicSettings settings, ReplicaIdentity self)
    {
        Name = name;
        TopicId = topicId;
        Log = log;
        Settings = settings;
        _self = self;
        Waits = new PartitionWaits(this, self.Shard);
        log.Listen(this);
        if (!log.IsOffline)
        {
            Tell(new PartitionOpened(name, topicId, log.StartOffset, log.EndOffset));
            _end = log.Disk.Keep(KeptName);
            LacksRecords = log.LacksRecords || _end.Before > log.EndOffset.Value;
            KeepEnd();
            // What may come where records were lost is not committed because they were.
            MoveHighWatermark(Offset.Min(log.Place.HighWatermarks.Of(name), log.EndOffset));
        }
    }

    public TopicPartition Name { get; }

    public Uuid TopicId { get; }

    /// <summary>Another one once the replica has moved to another log directory.</summary>
    public PartitionLog Log { get; private set; }

    /// <summary>Who waits for something to happen to it.</summary>
    public PartitionWaits Waits { get; }

    /// <summary>The newest that this node knows of, whoever leads in it.</summary>
    public LeaderEpoch Epoch { get; private set; } = LeaderEpoch.None;

    /// <summary>What this node decides as leader; null while another node leads, or nobody does.</summary>
    public LeaderCore? Leading { get; private set; }

    public bool IsLeader => Leading is not null;

    /// <summary>
    /// The log is changed as a whole: cut to agree with the leader's, or moved to another log directory.
    /// Nothing is appended meanwhile.
    /// </summary>
    public bool IsHeld { get; private set; }

    public TopicSettings Settings { get; private set; }

    /// <summary>Committed records lie below; consumers read up to here.</summary>
    public Offset HighWatermark =>
        Leading?.HighWatermark ?? Offset.Max(Log.StartOffset, Offset.Min(_highWatermark, Log.WrittenEnd));

    /// <summary>
    /// Readers of committed records read up to here: every transaction below is decided (KIP-98).
    /// </summary>
    public Offset LastStableOffset => Log.Producers.LastStableOffset(HighWatermark);

    /// <summary>How far this replica has compacted its log.</summary>
    public Offset CompactedEnd => Log.Place.CleanerPoints.Find(Name) ?? Offset.Zero;

    /// <summary>
    /// True once the topic is deleted, or the partition left to others: nothing may be asked of it any more.
    /// </summary>
    public bool IsGone { get; private set; }

    /// <summary>
    /// The log ended later when the process before wrote to it: files were deleted since, or older ones put
    /// back. The controllers are to be told.
    /// </summary>
    public bool LacksRecords { get; private set; }

    private string KeptName => $"{Name} {TopicId}";

    /// <summary>Whether what is appended can be committed: enough replicas are in sync.</summary>
    public bool HasEnoughInSync => Leading?.HasEnoughInSync(Terms) ?? false;

    private LeaderTerms Terms => new(_self.LagMaxMs, Settings.MinInSyncReplicas);

    /// <summary>This node leads, by a new election or as before with another ISR.</summary>
    public void Lead(Assignment assignment)
    {
        if (IsHeld && !IsLeader)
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

    /// <summary>Another node leads, or nobody does: whoever waits asks there.</summary>
    public void Follow(LeaderEpoch epoch)
    {
        _next = null;
        if (epoch < Epoch || (epoch == Epoch && !IsLeader))
        {
            return;
        }
        Epoch = epoch;
        Tell(new FollowingBegan(Name, TopicId, Epoch));
        if (Leading is { } leading)
        {
            (_highWatermark, Leading) = (leading.HighWatermark, null);
            Waits.Fail(ErrorCode.NotLeaderOrFollower);
            _self.RoleWatcher?.OnRoleChanged(this);
        }
    }

    public void Apply(TopicSettings settings)
    {
        Settings = settings;
        Log.Apply(settings.Log);
    }

    /// <summary>Appends a batch that has passed all checks; the lease keeps its bytes alive.</summary>
    public AppendedBatch Append(Memory<byte> batch, Lease? owner) => Log.Append(batch, owner, Epoch);

    /// <summary>A follower has everything below <paramref name="from"/>, and asks for more.</summary>
    public void OnFetched(int broker, long brokerEpoch, Offset from, Offset logStart)
    {
        if (Leading is { } leading)
        {
            if (leading.OnFetched(broker, brokerEpoch, from, logStart, _self.Now))
            {
                Tell(new FollowerFetched(Name, Epoch, new NodeId(broker), from));
            }
            OnReplicasChanged();
            if (!leading.Assignment.Isr.Contains(broker))
            {
                _self.IsrKeeper?.OnFetchedFromOutside(this);
            }
        }
    }

    /// <summary>
    /// Another set of replicas may count, or they have more: what waited for them may be done.
    /// </summary>
    public void OnReplicasChanged()
    {
        if (IsLeader)
        {
            Commit();
            Waits.OnReplicasChanged();
        }
    }

    /// <summary>A follower has compacted its log up to here.</summary>
    public void OnCompacted(int broker, Offset end) => Leading?.OnCompacted(broker, end);

    /// <summary>
    /// Every replica has compacted its log up to here, at least: tombstones and markers below may go. They
    /// would come back to life, or records that they hide, if one replica still had those.
    /// </summary>
    public Offset AdvanceCompactedByAll() => _compactedByAll = Offset.Max(
        _compactedByAll, Leading?.CompactedByAll(CompactedEnd) ?? Offset.Zero);

    /// <summary>
    /// The leader says what all replicas have compacted. Should this one lead before it has all of that,
    /// other records will be there.
    /// </summary>
    public void OnCompactedByAll(Offset end) =>
        _compactedByAll = Offset.Max(_compactedByAll, Offset.Min(end, Log.EndOffset));

    /// <summary>
    /// The ISR that the controllers are to be asked for; null when there is nothing to ask.
    /// </summary>
    public IReadOnlyList<int>? ProposeIsr() => Leading?.Propose(Terms, _self.Now);

    /// <summary>The leader has told how far the partition is committed.</summary>
    public void OnLeaderHighWatermark(Offset committed)
    {
        if (!IsLeader && committed > _highWatermark)
        {
            MoveHighWatermark(committed);
            Waits.OnCommitted(HighWatermark, isAll: HighWatermark == Log.WrittenEnd);
        }
    }

    /// <summary>
    /// Nothing is appended until <see cref="Release"/>. False while somebody else changes the log.
    /// </summary>
    public bool TryHold()
    {
        var isFree = !IsHeld;
        IsHeld = true;
        return isFree;
    }

    /// <summary>
    /// What lies above is about to be cut off, and is not to be read any more. Nobody has compacted what will
    /// be there instead.
    /// </summary>
    public void OnCutting(Offset to)
    {
        _highWatermark = Offset.Min(_highWatermark, to);
        _compactedByAll = Offset.Min(_compactedByAll, to);
        if (!LacksRecords)
        {
            _end?.Set(to.Value);
        }
    }

    /// <summary>The log is as it should be.</summary>
    public void Release()
    {
        IsHeld = false;
        _highWatermark = HighWatermark;
        KeepEnd();
        if (_next is { } next)
        {
            _next = null;
            Lead(next);
        }
    }

    /// <summary>What follows is appended to a copy of the log. It is still held.</summary>
    public void GoOnIn(PartitionLog log)
    {
        Invariant.Assert(IsHeld && log.EndOffset == Log.EndOffset);
        log.AdvanceStart(Log.StartOffset);
        if (IsLeader)
        {
            log.Epochs.Assign(Epoch, log.EndOffset);
        }
        Log = log;
        _end?.Forget();
        _end = log.Disk.Keep(KeptName);
        KeepEnd();
        log.Apply(Settings.Log);
        log.Listen(this);
        log.Producers.OnHighWatermark(HighWatermark);
    }

    /// <summary>The controllers know that this replica may lack records.</summary>
    public void OnLossTold()
    {
        LacksRecords = false;
        KeepEnd();
    }

    public void OnWritten(PartitionLog log, long addedBytes)
    {
        KeepEnd();
        Waits.OnWritten(log.WrittenEnd, addedBytes);
        if (Leading is { } leading)
        {
            leading.OnWritten(log.WrittenEnd);
            Commit();
        }
    }

    public void OnOffline(PartitionLog log)
    {
        if (log == Log)
        {
            Waits.Fail(ErrorCode.KafkaStorageError);
        }
    }

    /// <summary>Whoever waits is told why.</summary>
    public void BecomeGone(ErrorCode reason)
    {
        IsGone = true;
        _end?.Forget();
        _end = null;
        Waits.Fail(reason);
        _self.RoleWatcher?.OnRoleChanged(this);
    }

    /// <summary>A loss stays visible until it is told, also for a process that follows early.</summary>
    private void KeepEnd()
    {
        if (!LacksRecords)
        {
            _end?.Set(Log.WrittenEnd.Value);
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
        Tell(new LeadershipBegan(Name, TopicId, Epoch, Leading.EpochStart, HighWatermark));
        Commit();
        _self.RoleWatcher?.OnRoleChanged(this);
    }

    /// <summary>Moves the high watermark as far as it may go, and tells who waited for it.</summary>
    private void Commit()
    {
        if (!Log.IsOffline && Leading!.Commit(Terms, _self.Now))
        {
            OnHighWatermark();
            var acknowledged = Waits.OnCommitted(HighWatermark, isAll: HighWatermark == Log.WrittenEnd);
            if (acknowledged != Offset.None)
            {
                Tell(new AppendAcknowledged(Name, Epoch, acknowledged));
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
        Tell(new HighWatermarkMoved(Name, Epoch, IsLeader, HighWatermark));
    }

    internal void Tell<T>(in T happened)
        where T : struct, ITraceEvent
    {
        if (_self.Shard.Trace.IsListening)
        {
            _self.Shard.Trace.Emit(happened);
        }
    }
}
