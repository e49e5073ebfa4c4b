using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Node.Coordinators;
using Testbed.Node.Replication;
using Testbed.Node.Shares;
using Testbed.Wire;

namespace Testbed.Node.Requests.Shares;

/// <summary>
/// Runs a <see cref="SharePartitionCore"/> while this node leads the partition in one epoch. Loads and stores
/// the state with one call at a time, expires locks, and wakes waiting fetches.
/// </summary>
internal sealed class SharePartition(ShareQueue queue, ShareKey key, Partition partition)
    : IPartitionWatcher, IWork
{
    private const long WakeToken = 0;
    private const long ExpiryToken = 1;
    private const int RetryMs = 50;

    private readonly IShard _shard = queue.Node.Shard;
    private readonly int _leaderEpoch = partition.Epoch.Value;
    private readonly Queue<(long Write, EngineOp<ShareError> Done)> _unconfirmed = new();
    private readonly List<Action> _fetches = [];    // the oldest first
    private SharePartitionCore? _core;
    private (TimerId Id, Instant At)? _timer;
    private long _storedStart;
    private long _wantedRead = 1;    // nothing is delivered until _doneRead has reached it
    private long _doneRead;
    private bool _isCalling;
    private bool _isFailing;
    private bool _isPosted;

    public ShareKey Key => key;

    public Partition Partition => partition;

    public bool IsClosed { get; private set; }

    /// <summary>True while a fetch reads the log. Other fetches would read the same records.</summary>
    public bool IsReading { get; set; }

    /// <summary>The offset below which the group's isolation level allows deliveries.</summary>
    public Offset Bound =>
        _core!.Terms.IsReadCommitted ? partition.LastStableOffset : partition.HighWatermark;

    /// <summary>Null until the state is loaded.</summary>
    public SharePartitionCore? Core => _core;

    /// <summary>Returns the offset from which a fetch should read now, or null if it must wait.</summary>
    public long? FindNextOffset()
    {
        if (IsClosed || _core is null || _doneRead < _wantedRead || _isFailing || IsReading)
        {
            return null;
        }
        _core.Terms = queue.Settings.Terms;
        _core.OnLogStart(partition.Log.StartOffset.Value);
        Synchronize();
        return _core.NextOffset is { } next && next < Bound.Value ? next : null;
    }

    /// <summary>Calls back whenever records may be available, or the share partition has closed.</summary>
    public void Watch(Action fetch)
    {
        _fetches.Add(fetch);
        Synchronize();
    }

    public void Unwatch(Action fetch) => _fetches.Remove(fetch);

    /// <summary>Reads the state again, because an operator may have reset the group.</summary>
    public void Verify() => _wantedRead++;

    /// <summary>Completes when the share coordinator has stored the acknowledgements.</summary>
    public async EngineTask<ShareError> Acknowledge(string member, List<AcknowledgedRange> verdicts)
    {
        _core!.Terms = queue.Settings.Terms;
        if (_core.Acknowledge(member, verdicts, _shard.Now) is { IsNone: false } refusal)
        {
            return refusal;
        }
        _shard.Trace.Emit(new ShareRecordsAcknowledged(key, member, verdicts));
        var done = _core.IsStored ? null : new EngineOp<ShareError>(_shard);
        if (done is not null)
        {
            _unconfirmed.Enqueue((_core.NeededWrite, done));
        }
        Settle();
        return done is null ? default : await done;
    }

    public void Release(string member)
    {
        _core?.Terms = queue.Settings.Terms;
        _core?.Release(member);
        Settle();
        CloseIfIdle();
    }

    /// <summary>Called after the core has changed. Starts the write, the timer and waiting fetches.</summary>
    public void Settle()
    {
        Synchronize();
        if (!IsClosed && _core?.NextExpiry is { } at && at < (_timer?.At ?? Instant.Never))
        {
            CancelTimer();
            _timer = (_shard.SetTimer(at, this, ExpiryToken), at);
        }
        WakeSoon();
    }

    /// <summary>Drops all locks. The reason is None for a share partition that is not in use.</summary>
    public void Close(ErrorCode reason)
    {
        if (IsClosed)
        {
            return;
        }
        IsClosed = true;
        CancelTimer();
        partition.Waits.Unwatch(this, isFollower: false);
        queue.Forget(this);
        if (_core is not null)
        {
            _shard.Trace.Emit(new SharePartitionClosed(key, reason));
        }
        Confirm(long.MaxValue, new(ErrorCode.NotLeaderOrFollower, "the leader or the offsets have changed"));
        WakeSoon();
    }

    public void OnProgress(long addedBytes) => WakeSoon();

    public void OnStateChanged() => Close(ErrorCode.NotLeaderOrFollower);

    public void Run(long token)
    {
        if (token == ExpiryToken)
        {
            Expire();
            return;
        }
        _isPosted = false;
        foreach (var fetch in _fetches.ToArray())
        {
            if (!IsClosed && FindNextOffset() is null)
            {
                break;
            }
            fetch();
        }
    }

    private bool NeedsRead => _doneRead < _wantedRead && (_fetches.Count > 0 || !_isFailing);

    private bool NeedsCall => !IsClosed && (NeedsRead || _core is { IsStored: false });

    private void Expire()
    {
        _timer = null;
        _core!.Terms = queue.Settings.Terms;
        if (_core.Expire(_shard.Now) is > 0 and var count)
        {
            _shard.Trace.Emit(new ShareLocksExpired(key, count));
        }
        Settle();
    }

    private void Synchronize()
    {
        if (!_isCalling && NeedsCall)
        {
            _isCalling = true;
            _ = CallCoordinator();
        }
    }

    private async EngineTask CallCoordinator()
    {
        await _shard.Yield();    // the changes of this turn share one write
        while (NeedsCall)
        {
            var error = _core is { IsStored: false } ? await Write() : await Read();
            _isFailing = !error.IsNone;
            if (error.Code is ErrorCode.FencedLeaderEpoch or ErrorCode.FencedStateEpoch
                || (error.Code == ErrorCode.InvalidRequest && _core is not null))
            {
                _shard.Trace.Mark("share-partition-fenced");
                Close(error.Code);
            }
            else if (_isFailing)
            {
                Confirm(long.MaxValue, error);
                await _shard.Delay(RetryMs);
            }
            WakeSoon();
        }
        _isCalling = false;
        CloseIfIdle();
    }

    private async EngineTask<ShareError> Write()
    {
        var change = _core!.BeginWrite();
        var (error, _) = await Ask(ApiKey.WriteShareGroupState, change);
        if (error.IsNone)
        {
            _core.OnWritten();
            _storedStart = change.StartOffset;
            Confirm(_core.StoredWrite, default);
        }
        return error;
    }

    private async EngineTask<ShareError> Read()
    {
        var wanted = _wantedRead;
        var (error, state) = await Ask(ApiKey.ReadShareGroupState, new(0, _leaderEpoch, ShareState.Unset));
        error = !error.IsNone || IsClosed ? error
            : _core is null ? await Load(state with { LeaderEpoch = _leaderEpoch })
            : state.StateEpoch == _core.StateEpoch && state.StartOffset >= _storedStart ? error
            : new(ErrorCode.FencedStateEpoch);
        _doneRead = error.IsNone ? wanted : _doneRead;
        return error;
    }

    private async EngineTask<ShareError> Load(ShareState state)
    {
        if (state.StartOffset < 0)
        {
            // Store the first offset before any delivery. Otherwise the next leader would choose a later
            // `latest`, and skip the records in between.
            if (await FindFirstOffset() is not { } first)
            {
                return new(ErrorCode.OffsetNotAvailable);
            }
            state = state with { StartOffset = first.Value, CompleteCount = 0 };
            if (await Ask(ApiKey.WriteShareGroupState, state) is { IsOk: false } failed)
            {
                return failed.Error;
            }
        }
        if (!IsClosed)
        {
            (_core, _storedStart) = (new SharePartitionCore(state, queue.Settings.Terms), state.StartOffset);
            _shard.Trace.Emit(new SharePartitionLoaded(key, state));
        }
        return default;
    }

    /// <summary>Applies share.auto.offset.reset. Returns null if the offset is not known yet.</summary>
    private async EngineTask<Offset?> FindFirstOffset()
    {
        var (reset, end) = (queue.Settings.OffsetReset, partition.HighWatermark);
        if (reset == "earliest")
        {
            return partition.Log.StartOffset;
        }
        if (end < partition.Leading!.EpochStart)
        {
            return null;    // the previous leader may have committed more (KIP-207)
        }
        if (reset == "latest")
        {
            return end;
        }
        var sinceMs = _shard.WallMs - Math.Clamp(ShareSettings.AgeMs(reset), 0, _shard.WallMs);
        var found = await partition.Log.FindByTimestamp(sinceMs, end);
        return found.Status == IoStatus.Ok ? found.Record?.Offset ?? end : null;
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
        if (!_isCalling && (queue.Sessions.Count == 0 || _core is null))
        {
            Close(ErrorCode.None);
        }
    }

    /// <summary>The call is posted, because a fetch must not run inside an append or another fetch.</summary>
    private void WakeSoon()
    {
        if (!_isPosted && _fetches.Count > 0)
        {
            _isPosted = true;
            _shard.Post(this, WakeToken);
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
