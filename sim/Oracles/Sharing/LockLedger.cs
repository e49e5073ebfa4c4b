using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Transactions;
using Testbed.Node.Controller;
using Testbed.Node.Replication;
using Testbed.Node.Shares;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Follows each record of a share partition from a leader's load of the state until it drops that state. The
/// acknowledgements come from the requests, and the deliveries from the responses.
/// </summary>
internal sealed class LockLedger(ShareBroker broker, ShareKey key, StoredShare loaded, ShareHistory history)
{
    private readonly Partition _partition = broker.LastLed(key);
    private readonly SortedDictionary<long, (string Member, Instant Until)> _locks = [];
    private readonly Dictionary<long, int> _counts = [];
    private readonly Dictionary<long, bool> _ended = [];    // false if only an honest Gap has ended it
    private readonly HashSet<long> _confirmed = [];
    private readonly ImmutableSortedDictionary<string, string> _configs = broker.Configs(key.Group);
    private long _deliveredEnd = loaded.Records.Keys.DefaultIfEmpty(loaded.Start - 1).Max() + 1;
    private bool _mayHideAborted;

    public StoredShare Loaded => loaded;

    public DeadLetterLedger Letters { get; } = new(broker, key, loaded);

    /// <summary>The index of the loaded state in the history.</summary>
    public required int LoadedAt { get; init; }

    /// <summary>The end of the newest locks, according to the broker.</summary>
    public Instant LockedUntil { get; set; }

    private bool IsReadCommitted =>
        broker.Configs(key.Group).Find("share.isolation.level") == "read_committed";

    private CommittedTransactions? Transactions =>
        broker.Oracles.Transactions.Partitions.GetValueOrDefault(_partition.Name);

    /// <summary>Stays while a topic that is tiered anew has no known start.</summary>
    private long LogStart => field = long.Max(field, broker.StartOf(_partition).Value);

    /// <summary>
    /// Call after the load, for each request, and when the group's configs may have changed.
    /// </summary>
    public void Look()
    {
        _mayHideAborted |= IsReadCommitted;
        Letters.Look();
        foreach (var (offset, (_, until)) in _locks)
        {
            Require(
                SharePromises.Lock, offset, offset < LogStart || !broker.IsOverdue(until), "stays locked");
        }
    }

    public bool Holds(string member, long offset) =>
        offset >= LogStart && _locks.GetValueOrDefault(offset).Member == member;

    /// <param name="request">The fetch.</param>
    /// <param name="ranges">The acquired records in its response.</param>
    /// <param name="isSteady">False if the group's configs have changed during the fetch.</param>
    public void OnDelivered(
        ShareFetchRequest request, List<ShareFetchResponseAcquiredRecords> ranges, bool isSteady)
    {
        foreach (var range in ranges)
        {
            for (var offset = range.FirstOffset; offset <= range.LastOffset; offset++)
            {
                if (isSteady)
                {
                    CheckConfigs(offset, isStrict: request.ShareAcquireMode != 0);
                }

                CheckFree(offset);
                _counts[offset] = CountOf(offset) + 1;
                Require(
                    SharePromises.Count, offset, range.DeliveryCount == _counts[offset], "has a wrong count");
                _locks[offset] = (request.MemberId!, LockedUntil);
                _deliveredEnd = long.Max(_deliveredEnd, offset + 1);
            }
        }
    }

    /// <summary>
    /// Applies acknowledgements that the broker has taken. Returns the records that they end.
    /// </summary>
    public List<long> OnAcknowledged(string member, List<(long, ShareVerdict)> verdicts, bool isHonest)
    {
        var ended = new List<long>();
        foreach (var (offset, verdict) in verdicts)
        {
            if (_locks.GetValueOrDefault(offset).Member != member)
            {
                Require(SharePromises.Lock, offset, MayEnd(offset), $"is not locked for {member}");
            }
            else if (verdict == ShareVerdict.Renew)
            {
                _locks[offset] = (member, broker.Now.PlusMs(broker.LockMs(key.Group)));
            }
            else if (verdict == ShareVerdict.Release)
            {
                Unlock(offset);
            }
            else
            {
                _locks.Remove(offset);
                _ended[offset] = verdict != ShareVerdict.Gap || !isHonest;
                ended.Add(offset);
                if (verdict == ShareVerdict.Reject)
                {
                    Letters.OnGivenUp(new(offset, CountOf(offset), IsRejected: true), LogStart);
                }
            }
        }

        return ended;
    }

    public void OnConfirmed(long offset)
    {
        var isStored = history.States.FindLastIndex(it => it?.IsDone(offset) == true) >= LoadedAt;
        Require(SharePromises.Confirmed, offset, isStored, "is confirmed, but not committed");
        _confirmed.Add(offset);
    }

    /// <summary>A change of the group's configs can make records available without waking a fetch.</summary>
    public void OnOverslept() => broker.Require(
        SharePromises.Response,
        _configs != broker.Configs(key.Group),
        $"{key}: a fetch waits until its deadline, although records are available");

    public void OnSessionClosed(string member) =>
        _locks.Keys.Where(it => _locks[it].Member == member).ToList().ForEach(Unlock);

    /// <summary>The broker may count fewer locks, because it forgets those of deleted records.</summary>
    public void OnExpired(long count)
    {
        var due = _locks.Keys.Where(it => _locks[it].Until <= broker.Now).ToList();
        broker.Require(
            SharePromises.Lock, count <= due.Count, $"{key}: {count} locks expire, but {due.Count} are due");
        due.ForEach(Unlock);
    }

    /// <summary>Whether the record has ended at this leader, which owes no dead letter for it.</summary>
    public bool HasSettled(long offset) =>
        (_ended.ContainsKey(offset) || loaded.IsDone(offset)) && !Letters.Owes(offset);

    /// <summary>Whether this leader has a reason never to deliver the offset again.</summary>
    public bool MayEnd(long offset)
    {
        if (_ended.GetValueOrDefault(offset) || loaded.IsDone(offset) || offset < LogStart
            || (_mayHideAborted && Transactions?.MayCountAs(new(offset), TxnFate.Aborted) == true))
        {
            return true;
        }

        // The files are no evidence while they are replaced, or after the leadership.
        if (broker.FilesOf(_partition.Name) is not { Log.SegmentLock.IsTaken: false } files
            || files.Partition != _partition || _partition.Epoch.Value != loaded.LeaderEpoch)
        {
            return true;
        }

        if (offset < _partition.Log.StartOffset.Value)
        {
            return broker.RemoteBatchOf(_partition, new(offset)) is not { IsControl: false };
        }
        var batch = files.Segments().FindLast(it => it.Base.Value <= offset)?.Batches
            .Find(it => it.End.Value > offset);
        return offset < _partition.Log.EndOffset.Value
            && (batch is not { Header.IsControl: false }
                || !batch.Records.Exists(it => it.Offset.Value == offset));
    }

    private int CountOf(long offset) =>
        _counts.GetValueOrDefault(offset, loaded.Records.Find(offset).Count);

    private void Unlock(long offset)
    {
        _locks.Remove(offset);
        if (CountOf(offset) >= broker.Number(key.Group, "delivery.count.limit", 5))
        {
            _ended[offset] = true;
            Letters.OnGivenUp(new(offset, CountOf(offset), IsRejected: false), LogStart);
        }
    }

    private void CheckFree(long offset)
    {
        var isConfirmed = _confirmed.Contains(offset) || history.Ledgers.Exists(it =>
            int.Min(LoadedAt, it.LoadedAt) >= history.ResetAt
            && it.Loaded.LeaderEpoch <= loaded.LeaderEpoch
            && it._confirmed.Contains(offset));
        Require(SharePromises.Confirmed, offset, !isConfirmed, "is delivered after its acknowledgement");
        Require(SharePromises.Lock, offset, !_locks.ContainsKey(offset), "is delivered while it is locked");
        var hasEnded = _ended.ContainsKey(offset) || loaded.IsDone(offset);
        Require(SharePromises.Count, offset, !hasEnded, "is delivered after its last delivery");
    }

    private void CheckConfigs(long offset, bool isStrict)
    {
        var isOnTime = LockedUntil == broker.Now.PlusMs(broker.LockMs(key.Group));
        Require(SharePromises.Lock, offset, isOnTime, "is not locked for share.record.lock.duration.ms");
        var window = int.Min(
            broker.Number(key.Group, "partition.max.record.locks", 2_000), broker.Knobs.ShareRecordLocks);
        var span = offset - _locks.Keys.FirstOrDefault(it => it >= LogStart, offset);
        var fits = offset < _deliveredEnd || span < (isStrict ? window : 2 * window);
        Require(SharePromises.Window, offset, fits, "exceeds share.partition.max.record.locks");
        var isVisible = offset < _partition.HighWatermark.Value && (!IsReadCommitted
            || Transactions?.RunAt(new(offset)) is null
            || Transactions.MayCountAs(new(offset), TxnFate.Committed));
        Require(SharePromises.Isolation, offset, isVisible, "is delivered, but is not committed");
    }

    private void Require(string promise, long offset, bool holds, string otherwise)
    {
        broker.Count(promise);
        if (!holds)
        {
            broker.Fail(promise, $"group {key.Group}: offset {offset} of {_partition.Name} {otherwise}");
        }
    }
}
