using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Node.Coordinators;
using Testbed.Node.DeadLetters;
using Testbed.Node.Replication;
using Testbed.Node.Shares;
using Testbed.Node.Tiers;
using Testbed.Wire;

namespace Testbed.Node.ShareLeaders;

/// <summary>
/// Runs a <see cref="SharePartitionCore"/> while this node leads the partition in one epoch. Loads and stores
/// the state with one call at a time, expires locks, and passes dead letters on.
/// </summary>
/// <remarks>
/// <code>
/// Loading    -> Verifying    the state is read
/// Verifying  -> Delivering   the last read began after the last call of Verify
/// Delivering -> Verifying    a session adds the partition, maybe after an operator has reset the group
/// any        -> Closed       the leadership ends, the state is fenced, or no session or dead letter is left
/// </code>
/// <para>
/// The leader keeps the records in flight as ranges of offsets, so the cost depends on batches and not on
/// records. A fetch reads only batch headers, and sends the records from the file. It locks the records and
/// responds in one step.
/// </para>
/// <para>
/// A share partition has one write in flight, and later changes share the next write.
/// </para>
/// <para>
/// When a session or its connection closes, the member's records are released.
/// </para>
/// <para>
/// When a write fails for share.coordinator.write.timeout.ms, acknowledgements get COORDINATOR_NOT_AVAILABLE.
/// Deliveries pause until the write succeeds.
/// </para>
/// <para>
/// When the leader epoch changes, all locks end. The next read of the state fences the writes of earlier
/// leaders.
/// </para>
/// <para>
/// When retention or DeleteRecords passes the start offset, the next fetch moves the start offset.
/// Acknowledgements below it succeed without effect.
/// </para>
/// <para>
/// The leader archives the offsets of transaction markers, of gaps between batches, and of aborted batches
/// under read_committed.
/// </para>
/// <para>
/// A record that has used half of its deliveries goes out in smaller portions, and for its last delivery
/// alone.
/// </para>
/// <para>
/// If the log ends below the start offset, after a reset or an unclean election, the group waits until the
/// log reaches that offset.
/// </para>
/// <para>
/// share.partition.max.record.locks bounds the distance from the start offset to the highest delivered
/// offset. In the acquire mode batch_optimized, a batch may extend that distance to twice the value. The
/// leader drops a group's share partitions with the group's last session.
/// </para>
/// </remarks>
internal sealed class SharePartition(ShareQueue queue, ShareKey key, Partition partition)
    : IPartitionWatcher, IWork
{
    private const int RetryMs = 50;

    private readonly IShard _shard = queue.Node.Shard;
    private readonly int _leaderEpoch = partition.Epoch.Value;
    private readonly Queue<(long Write, EngineOp<ShareError> Done)> _unconfirmed = new();
    private Phase _phase;
    private Call _call;
    private SharePartitionCore? _core;    // set at the end of Loading
    private (TimerId Id, Instant At)? _timer;
    private long _storedStart;
    private bool _isReadOutdated;    // Verify was called since the last read of the state began
    private bool _isLogRead;         // by one fetch, because others would read the same records
    private bool _isWritingLetters;
    private bool _isWakeOwed;        // a response is applied, and CallCoordinator has not resumed yet

    private enum Phase
    {
        Loading,
        Verifying,
        Delivering,
        Closed,
    }

    /// <summary>The state of the calls to the share coordinator.</summary>
    private enum Call
    {
        Idle,
        Running,

        /// <summary>The last call has failed, so deliveries pause.</summary>
        Retrying,
    }

    public ShareKey Key => key;

    public Partition Partition => partition;

    public TieredStorage Tiers => queue.Node.Tiers;

    public ShareNotices Notices =>
        field ??= new(_shard.Trace, queue.Node.ShareDrops, key.Group, partition.Name);

    public ShareSettings Settings => queue.Settings;

    public bool IsLoaded => _phase is Phase.Verifying or Phase.Delivering;

    public bool IsClosed => _phase == Phase.Closed;

    /// <summary>The offset below which the group's isolation level allows deliveries.</summary>
    public Offset Bound => Core.Terms.IsReadCommitted ? partition.LastStableOffset : partition.HighWatermark;

    public SharePartitionCore Core
    {
        get
        {
            Invariant.Assert(_core is not null);
            return _core;
        }
    }

    /// <summary>Whether records are available, although no call of the waiting fetches is posted.</summary>
    public bool HasUnannounced => MayDeliver && !Fetches.IsWakePosted && !_isWakeOwed
        && Core.NextOffset < Bound.Value && partition.Log.StartOffset < Bound;

    /// <summary>Returns the offset from which a fetch should read now, or null if it must wait.</summary>
    public long? FindNextOffset()
    {
        if (!MayDeliver)
        {
            return null;
        }
        Core.Terms = queue.Settings.Terms;
        Core.OnLogStart(long.Max(0, Tiers.StartOf(partition).Value));
        Synchronize();
        return Core.NextOffset is { } next && next < Bound.Value ? next : null;
    }

    /// <summary>Call directly after <see cref="FindNextOffset"/>. Other fetches then wait.</summary>
    public void BeginLogRead()
    {
        Invariant.Assert(MayDeliver);
        _isLogRead = true;
    }

    /// <summary>Pauses deliveries until a download has ended, or until it is time to try again.</summary>
    public void WaitForStore() => Fetches.WaitForStore();

    public void EndLogRead()
    {
        Invariant.Assert(_isLogRead);
        _isLogRead = false;
        Settle();
    }

    /// <summary>Calls back whenever records may be available, or the share partition has closed.</summary>
    public void Watch(Action fetch)
    {
        Invariant.Assert(!IsClosed);
        Fetches.Add(fetch);
        Synchronize();
    }

    public void Unwatch(Action fetch) => Fetches.Remove(fetch);

    /// <summary>Reads the state again, because an operator may have reset the group.</summary>
    public void Verify()
    {
        Invariant.Assert(!IsClosed);
        _isReadOutdated = true;
        if (_phase == Phase.Delivering)
        {
            _phase = Phase.Verifying;
        }
        Synchronize();
    }

    /// <summary>Completes when the share coordinator has stored the acknowledgements.</summary>
    public async EngineTask<ShareError> Acknowledge(string member, List<AcknowledgedRange> verdicts)
    {
        Invariant.Assert(IsLoaded);
        Core.Terms = queue.Settings.Terms;
        if (Core.Acknowledge(member, verdicts, _shard.Now) is { IsNone: false } refusal)
        {
            return refusal;
        }
        _shard.Trace.Emit(new ShareRecordsAcknowledged(key, member, verdicts));
        Settle();
        if (Core.IsStored)
        {
            return default;
        }
        Invariant.Assert(_call != Call.Idle);
        var done = new EngineOp<ShareError>(_shard);
        _unconfirmed.Enqueue((Core.NeededWrite, done));
        return await done;
    }

    public void Release(string member)
    {
        _core?.Terms = queue.Settings.Terms;
        _core?.Release(member);
        Settle();
        CloseIfIdle();
    }

    /// <summary>Drops all locks. The reason is None for a share partition that is not in use.</summary>
    public void Close(ErrorCode reason)
    {
        if (IsClosed)
        {
            return;
        }
        _phase = Phase.Closed;
        CancelTimer();
        partition.Waits.Unwatch(this, isFollower: false);
        queue.Forget(this);
        if (_core is not null)
        {
            _shard.Trace.Emit(new SharePartitionClosed(key, reason));
            if (queue.Node.Image.Topic(key.Topic) is null)
            {
                Notices.OnTopicDeleted(_core.ArchivingCount);
            }
        }
        Confirm(long.MaxValue, new(ErrorCode.NotLeaderOrFollower, "the leader or the offsets have changed"));
        Fetches.WakeSoon();
    }

    public void OnProgress(long addedBytes) => Fetches.WakeSoon();

    void IPartitionWatcher.OnRemoteNews() => Fetches.EndWaitForStore();

    public void OnStateChanged() => Close(ErrorCode.NotLeaderOrFollower);

    void IWork.Run(long token) => Expire();

    private WaitingShareFetches Fetches =>
        field ??= new(_shard, hasNews: () => IsClosed || FindNextOffset() is not null);

    private bool MayDeliver =>
        _phase == Phase.Delivering && _call != Call.Retrying && !_isLogRead && !Fetches.AwaitsStore;

    private bool NeedsWrite => IsLoaded && !Core.IsStored;

    /// <summary>A read that has failed is repeated only for a waiting fetch.</summary>
    private bool NeedsRead =>
        _phase is Phase.Loading or Phase.Verifying && (Fetches.Count > 0 || _call != Call.Retrying);

    /// <summary>Called after the core has changed. Starts the write, the timer and waiting fetches.</summary>
    private void Settle()
    {
        Synchronize();
        if (IsLoaded && Core.NextExpiry is var at && at < (_timer?.At ?? Instant.Never))
        {
            CancelTimer();
            _timer = (_shard.SetTimer(at, this, 0), at);
        }
        Fetches.WakeSoon();
    }

    private void Expire()
    {
        Invariant.Assert(IsLoaded);
        _timer = null;
        Core.Terms = queue.Settings.Terms;
        if (Core.Expire(_shard.Now) is > 0 and var count)
        {
            _shard.Trace.Emit(new ShareLocksExpired(key, count));
        }
        Settle();
    }

    private void Synchronize()
    {
        if (_call == Call.Idle && (NeedsWrite || NeedsRead))
        {
            _call = Call.Running;
            _ = CallCoordinator();
        }
    }

    private async EngineTask CallCoordinator()
    {
        await _shard.Yield();    // the changes of this turn share one write
        while (NeedsWrite || NeedsRead)
        {
            var error = NeedsWrite ? await Write() : await Read();
            _isWakeOwed = false;
            _call = error.IsNone ? Call.Running : Call.Retrying;
            if (error.Code is ErrorCode.FencedLeaderEpoch or ErrorCode.FencedStateEpoch
                || (error.Code == ErrorCode.InvalidRequest && IsLoaded))
            {
                _shard.Trace.Mark("share-partition-fenced");
                Close(error.Code);
            }
            else if (!error.IsNone)
            {
                _shard.Trace.Mark("share-call-failed");
                Confirm(long.MaxValue, error);
                await _shard.Delay(RetryMs);
            }
            if (IsLoaded && Core.ArchivingCount > 0 && !_isWritingLetters)
            {
                _ = WriteLetters();
            }
            Fetches.WakeSoon();
        }
        Invariant.Assert(_unconfirmed.Count == 0);
        _call = Call.Idle;
        CloseIfIdle();
    }

    private async EngineTask WriteLetters()
    {
        _isWritingLetters = true;
        while (!IsClosed && Core.DueLetters(DeadLetterWriter.LettersPerWrite) is [_, ..] letters)
        {
            var doneCount = await queue.Letters.Write(key.Group, partition, letters, () => !IsClosed);
            Core.OnLettersDone(letters[..doneCount]);
            Settle();
        }
        _isWritingLetters = false;
    }

    private async EngineTask<ShareError> Write()
    {
        var change = Core.BeginWrite();
        Invariant.Assert(change.StartOffset >= _storedStart);
        var (error, _) = await Ask(ApiKey.WriteShareGroupState, change);
        if (error.IsNone)
        {
            Core.OnWritten();
            _isWakeOwed = true;
            _storedStart = change.StartOffset;
            Confirm(Core.StoredWrite, default);
        }
        return error;
    }

    private async EngineTask<ShareError> Read()
    {
        _isReadOutdated = false;
        var (error, state) = await Ask(ApiKey.ReadShareGroupState, new(0, _leaderEpoch, ShareState.Unset));
        if (error.IsNone && _phase == Phase.Loading)
        {
            error = await Load(state with { LeaderEpoch = _leaderEpoch });
        }
        else if (error.IsNone && IsLoaded
            && (state.StateEpoch != Core.StateEpoch || state.StartOffset < _storedStart))
        {
            _shard.Trace.Mark("share-reset-noticed");
            return new(ErrorCode.FencedStateEpoch);
        }
        if (error.IsNone && _phase == Phase.Verifying && !_isReadOutdated)
        {
            _phase = Phase.Delivering;
            _isWakeOwed = true;
        }
        return error;
    }

    private async EngineTask<ShareError> Load(ShareState state)
    {
        if (state.StartOffset < 0)
        {
            // Store the first offset before any delivery. Otherwise the next leader would choose a later
            // `latest`, and skip the records in between.
            var reset = queue.Settings.OffsetReset;
            if (await FirstShareOffset.Find(Tiers, partition, reset, _shard.WallMs) is not { } first)
            {
                return new(ErrorCode.OffsetNotAvailable);
            }
            state = state with { StartOffset = first.Value, CompleteCount = 0 };
            if (await Ask(ApiKey.WriteShareGroupState, state) is { IsOk: false } failed)
            {
                return failed.Error;
            }
            if (!queue.Settings.HasOffsetReset)
            {
                Notices.OnStartedAt(first, Offset.Max(Offset.Zero, Tiers.StartOf(partition)));
            }
        }
        if (!IsClosed)
        {
            Invariant.Assert(_phase == Phase.Loading);
            _core = new SharePartitionCore(state, queue.Settings.Terms) { Dropped = Notices.OnDropped };
            _storedStart = state.StartOffset;
            _phase = Phase.Verifying;
            _shard.Trace.Emit(new SharePartitionLoaded(key, state));
        }
        return default;
    }

    private EngineTask<ShareOutcome> Ask(ApiKey api, ShareState state) =>
        queue.States.Ask(new(api, key, state), () => !IsClosed);

    private void Confirm(long write, ShareError outcome)
    {
        while (_unconfirmed.TryPeek(out var next) && next.Write <= write)
        {
            _unconfirmed.Dequeue().Done.Complete(outcome);
        }
    }

    private void CloseIfIdle()
    {
        if (_call == Call.Idle && !_isWritingLetters
            && (queue.Sessions.Count == 0 || _phase == Phase.Loading))
        {
            Close(ErrorCode.None);
        }
    }

    private void CancelTimer()
    {
        if (_timer is { } timer)
        {
            _shard.Cancel(timer.Id);
            _timer = null;
        }
    }
}
