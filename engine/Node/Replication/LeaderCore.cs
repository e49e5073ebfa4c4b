using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Node.Replication;

/// <summary>
/// Computes the ISR and the high watermark for the leader of a partition during one leader epoch. It does no
/// I/O and reads no clock: callers pass in events and the time.
/// </summary>
/// <remarks>
/// While an ISR change is pending, the high watermark waits for the members of both the current and the
/// proposed ISR (KIP-497). It does not advance while the ISR is smaller than min.insync.replicas (KIP-966).
/// <para>
/// A follower joins the ISR only on a fetch that it has sent since it left, because its old offset may still
/// be at the high watermark. The high watermark waits for a replica that is about to join only if that
/// replica has caught up since it left the ISR and since its last restart. Otherwise a restarted follower
/// would delay all acknowledgements while it copies. If the response to AlterPartition is lost, the change
/// stays pending until the leader receives a newer state of the partition.
/// </para>
/// </remarks>
internal sealed class LeaderCore
{
    private readonly int _self;
    private readonly Func<int, long, bool> _isActive;
    private List<FollowerProgress> _followers = [];
    private Offset _end;    // the leader's log is written below this offset
    private Offset _storedEnd;    // and synced below this one, if the topic requires syncs

    /// <param name="self">The leader's node id.</param>
    /// <param name="assignment">The partition state, including the new leader epoch.</param>
    /// <param name="epochStart">The offset of the epoch's first record, which may not exist yet.</param>
    /// <param name="writtenEnd">The offset below which the leader's log is written.</param>
    /// <param name="highWatermark">The high watermark that this replica knew before the epoch began.</param>
    /// <param name="isActive">
    /// Tells whether a broker is registered with the given broker epoch, unfenced and not shutting down. The
    /// epoch -1 matches any registration.
    /// </param>
    /// <param name="now">The current time.</param>
    public LeaderCore(
        int self,
        Assignment assignment,
        Offset epochStart,
        Offset writtenEnd,
        Offset highWatermark,
        Func<int, long, bool> isActive,
        Instant now)
    {
        _self = self;
        _isActive = isActive;
        _end = writtenEnd;
        _storedEnd = highWatermark;
        Assignment = assignment;
        EpochStart = epochStart;
        HighWatermark = highWatermark;
        TakeFollowers(now);
    }

    public Assignment Assignment { get; private set; }

    public Offset EpochStart { get; }

    /// <summary>The end of the last record that was acknowledged without waiting for the followers.</summary>
    public Offset EarlyAckEnd { get; set; }

    /// <summary>All records below this offset are committed. It never decreases.</summary>
    public Offset HighWatermark { get; private set; }

    /// <summary>The ISR proposed to the controller, or null when no change is pending.</summary>
    public IReadOnlyList<int>? Proposed { get; private set; }

    public IReadOnlyList<FollowerProgress> Followers => _followers;

    /// <summary>The leader's log start offset, which a follower must have before it joins the ISR.</summary>
    internal Offset LogStart { get; set; } = Offset.None;

    /// <summary>
    /// Whether the ISR is large enough to commit records. min.insync.replicas is capped at the replica count.
    /// </summary>
    public bool HasEnoughInSync(in LeaderSettings terms) =>
        Assignment.Isr.Count >= Math.Min(terms.MinInSync, Assignment.Replicas.Count);

    /// <summary>
    /// Applies a newer partition state of the same leader epoch, which ends the pending proposal.
    /// </summary>
    public void OnAssigned(Assignment next, Instant now)
    {
        Invariant.Assert(next.LeaderEpoch == Assignment.LeaderEpoch);
        if (next.PartitionEpoch > Assignment.PartitionEpoch)
        {
            (Assignment, Proposed) = (next, null);
            TakeFollowers(now);
        }
    }

    /// <summary>Records that the leader's own log is written below <paramref name="end"/>.</summary>
    public void OnWritten(Offset end) => _end = end;

    /// <summary>Records that the leader's own copy below <paramref name="end"/> may be committed.</summary>
    internal void OnStored(Offset end)
    {
        Invariant.Assert(end <= _end);
        _storedEnd = end;
    }

    /// <summary>
    /// Records a fetch by a follower that has the records from <paramref name="logStart"/> up to
    /// <paramref name="from"/>. Ignores brokers that are not replicas. Returns true if the follower's log end
    /// has changed.
    /// </summary>
    public bool OnFetched(int broker, long brokerEpoch, Offset from, Offset logStart, Instant now)
    {
        var follower = Find(broker);
        var before = follower?.End;
        if (brokerEpoch > follower?.BrokerEpoch && !IsMember(broker))
        {
            follower.ResetCaughtUp();
        }
        follower?.OnFetched(brokerEpoch, from, logStart, _end, now);
        return follower?.End != before;
    }

    /// <summary>Records that a follower has compacted its log below <paramref name="end"/>.</summary>
    public void OnCompacted(int broker, Offset end)
    {
        if (Find(broker) is { } follower)
        {
            follower.CompactedEnd = end;
        }
    }

    /// <summary>
    /// Returns the lowest compacted offset of all replicas, including offline ones and the leader's
    /// (<paramref name="own"/>). Tombstones below it can be removed, because no replica still has an older
    /// record with the same key.
    /// </summary>
    public Offset CompactedByAll(Offset own)
    {
        foreach (var follower in _followers)
        {
            own = Offset.Min(own, follower.CompactedEnd);
        }
        return own;
    }

    /// <summary>With <paramref name="isOfAll"/>, the other followers count too.</summary>
    internal Offset LowWatermark(Offset logStart, bool isOfAll)
    {
        foreach (var follower in _followers)
        {
            if (isOfAll || IsMember(follower.Broker) || _isActive(follower.Broker, -1))
            {
                logStart = Offset.Min(logStart, follower.LogStart);
            }
        }
        return logStart;
    }

    /// <summary>Advances the high watermark as far as possible. Returns true if it moved.</summary>
    public bool Commit(in LeaderSettings terms, Instant now)
    {
        if (HighWatermark >= _storedEnd || !HasEnoughInSync(terms))
        {
            return false;
        }
        var committed = _storedEnd;
        foreach (var follower in _followers)
        {
            // Also wait for caught-up replicas that are not in the ISR yet. A replica can join only after it
            // reaches the high watermark, so the high watermark must not run ahead of it.
            if (IsMember(follower.Broker)
                || (follower.IsCaughtUp(_end, now, terms.LagMaxMs) && IsActive(follower)
                    && !terms.Demoted.Contains(follower.Broker)))
            {
                committed = Offset.Min(committed, follower.End);
            }
        }
        if (committed <= HighWatermark)
        {
            return false;
        }
        HighWatermark = committed;
        return true;
    }

    /// <summary>
    /// Proposes and returns a new ISR: the remaining members in their old order, then the new members.
    /// Returns null if no change is needed or another proposal is pending.
    /// </summary>
    public IReadOnlyList<int>? Propose(in LeaderSettings terms, Instant now)
    {
        if (Proposed is not null)
        {
            return null;
        }
        var lagMaxMs = terms.LagMaxMs;
        var wanted = Assignment.Isr.Where(StaysInSync).Concat(
            _followers.Where(ComesIn).Select(static follower => follower.Broker)).ToList();
        foreach (var demoted in terms.Demoted)
        {
            if (demoted != _self && wanted.Count > terms.MinInSync)
            {
                wanted.Remove(demoted);
            }
        }
        Proposed = wanted.SequenceEqual(Assignment.Isr) ? null : wanted;
        return Proposed;

        bool StaysInSync(int broker) =>
            broker == _self || (Find(broker)?.IsCaughtUp(_end, now, lagMaxMs) ?? false);

        // To join, a follower needs all committed records. It must also have reached the start of this epoch,
        // so that its log is known to match the leader's, and have deleted what the leader has deleted. Its
        // offsets may be old, because the high watermark stands still below min.insync.replicas.
        bool ComesIn(FollowerProgress follower) => !Assignment.Isr.Contains(follower.Broker)
            && !follower.LacksRoom
            && follower.IsFetchingOutside(now, lagMaxMs)
            && follower.LogStart >= LogStart
            && follower.End >= HighWatermark
            && follower.End >= EpochStart
            && IsActive(follower);
    }

    /// <summary>Drops the pending proposal after the controller has responded without applying it.</summary>
    public void Withdraw() => Proposed = null;

    /// <summary>Returns the broker epoch in a follower's last fetch, or null if it is unknown.</summary>
    public long? EpochOf(int broker) =>
        Find(broker) is { BrokerEpoch: >= 0 } known ? known.BrokerEpoch : null;

    /// <summary>Records whether a fetch says that the follower's disk refuses further records.</summary>
    internal void OnRoomReported(int broker, Offset from, bool lacksRoom) =>
        Find(broker)?.LacksRoom = lacksRoom && from < _end;

    /// <summary>Whether the broker is an assigned replica.</summary>
    internal bool IsAssigned(int broker) => broker == _self || Find(broker) is not null;

    /// <summary>Whether the broker is a follower outside the committed ISR.</summary>
    internal bool IsOutOfSync(int broker) => Find(broker) is { IsInIsr: false };

    /// <summary>Whether such a follower has not had a fetch accepted in this epoch.</summary>
    internal bool IsUnproven(int broker) => Find(broker) is { IsInIsr: false, End.Value: < 0 };

    private bool IsActive(FollowerProgress follower) => _isActive(follower.Broker, follower.BrokerEpoch);

    private bool IsMember(int broker) =>
        Assignment.Isr.Contains(broker) || (Proposed?.Contains(broker) ?? false);

    internal FollowerProgress? Find(int broker)
    {
        foreach (var follower in _followers)
        {
            if (follower.Broker == broker)
            {
                return follower;
            }
        }
        return null;
    }

    /// <summary>
    /// Rebuilds the follower list from the assignment. ISR members start as caught up, which gives them time
    /// for their first fetch. Other replicas are reset, so that the high watermark does not wait for them.
    /// </summary>
    private void TakeFollowers(Instant now)
    {
        var replicas = Assignment.Replicas;
        var followers = new List<FollowerProgress>(replicas.Count);
        for (var i = 0; i < replicas.Count; i++)
        {
            if (replicas[i] != _self)
            {
                followers.Add(Find(replicas[i]) ?? new FollowerProgress(replicas[i]));
            }
        }
        _followers = followers;
        foreach (var follower in _followers)
        {
            follower.OnAssigned(Assignment.Isr.Contains(follower.Broker));
            if (!follower.IsInIsr)
            {
                follower.ResetCaughtUp();
            }
            else
            {
                follower.CaughtUpAt ??= now;
            }
        }
    }
}

/// <summary>The replicas, ISR and epochs of a partition, as decided by the controller.</summary>
/// <param name="LeaderEpoch">Increases with each leader election.</param>
/// <param name="PartitionEpoch">
/// Increases with each change that the controller makes to the partition.
/// </param>
/// <param name="Replicas">The node ids of all replicas, the preferred leader first.</param>
/// <param name="Isr">The node ids of the in-sync replicas, which have all committed records.</param>
internal sealed record Assignment(
    LeaderEpoch LeaderEpoch, int PartitionEpoch, IReadOnlyList<int> Replicas, IReadOnlyList<int> Isr);

/// <summary>The settings that control a leader's ISR and high watermark.</summary>
/// <param name="LagMaxMs">replica.lag.time.max.ms: a follower that lags for longer leaves the ISR.</param>
/// <param name="MinInSync">min.insync.replicas, capped at the replica count: no record is committed while the
/// ISR is smaller.</param>
internal readonly record struct LeaderSettings(long LagMaxMs, int MinInSync)
{
    /// <summary>Sick brokers, the worst first. They are in the ISR only if the minimum needs them.</summary>
    public IReadOnlyList<int> Demoted { get; init; } = [];
}
