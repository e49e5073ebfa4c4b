using System;
using System.Linq;
using System.Runtime.InteropServices;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Controller;
using Testbed.Node.Coordinators;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Testbed.Wire.Records;

namespace Testbed.Node.Followers;

/// <summary>
/// The follower's state for one partition in one leader epoch. Applies the leader's fetch responses to the
/// local log: truncates where the logs diverge, and appends the fetched batches.
/// </summary>
/// <remarks>
/// <para>
/// If the logs diverge, the follower truncates first and ignores the high watermark in that response.
/// </para>
/// <para>
/// After an election that has lost records, a follower may have to truncate offsets that its compaction has
/// used. It may have removed older values of their keys, so it copies the whole log again.
/// </para>
/// <para>
/// If the leader has deleted all records of a returning follower's last epoch, it cannot tell where the logs
/// diverge. That follower restarts its log at the leader's log start offset, unless it is in the ISR or ELR.
/// </para>
/// </remarks>
internal sealed class FollowedPartition(
    NodeContext node, Partition partition, LeaderEpoch epoch, DoublingPause pause)
{
    private readonly SpaceUse _use =
        partition.Name.Topic == ShareCoordinator.Topic ? SpaceUse.ShareCopies
        : TopicNames.IsInternal(partition.Name.Topic) ? SpaceUse.State
        : SpaceUse.Copies;

    private int _refusedBytes;    // of the last response with records, if the disk had no room for them

    public Partition Partition => partition;

    private PartitionLog Log => partition.Log;

    /// <summary>After a crash, the saved high watermark may be below the compacted records.</summary>
    private Offset KnownCommittedEnd => Offset.Max(partition.HighWatermark, partition.CompactedEnd);

    /// <summary>Whether the log is compacted, and no election counts on its records.</summary>
    private bool MayCopyAgain => Log.Settings.IsCompacted && node.ImageOf(partition) is { } image
        && node.Settings.NodeId.Value is var self && !image.IsEligible(self) && !image.Doubted.Contains(self);

    public LeaderEpoch Epoch => epoch;

    /// <summary>The end of the current backoff. The partition is not fetched before this time.</summary>
    public Instant RetryAt { get; private set; }

    /// <summary>
    /// True once this object has been part of a fetch request. Any earlier response for the partition belongs
    /// to a previous local replica or leader epoch.
    /// </summary>
    public bool WasRequested { get; private set; }

    /// <summary>True if the <see cref="FollowerFetchList"/> will visit the partition.</summary>
    public bool IsDue { get; set; }

    /// <summary>When the partition last got records outside a fetch session.</summary>
    public Instant ServedAt { get; set; }

    /// <summary>True when the log has no pending writes or syncs.</summary>
    public bool IsWritten => Log.StoredEnd == Log.EndOffset;

    /// <summary>
    /// False once this node leads, the leader epoch has changed, or the replica is removed or offline.
    /// </summary>
    public bool IsFollowed => partition is { IsLeader: false, IsRemoved: false }
        && partition.Epoch == epoch
        && !Log.IsOffline;

    /// <summary>
    /// True when <see cref="IsFollowed"/> is true and the log is not locked for a truncation or for a move to
    /// another log directory.
    /// </summary>
    public bool IsCurrent => IsFollowed && !partition.IsLocked;

    /// <summary>True when the replica is configured as throttled and is outside the ISR (KIP-73).</summary>
    public bool IsThrottled =>
        partition.Settings.ThrottledFollowers.Contains(partition.Name.Partition, node.Settings.NodeId)
        && !IsInSync;

    /// <summary>Also true for a topic that has just been deleted.</summary>
    public bool IsInSync => node.ImageOf(partition)?.Isr
        .Contains(node.Settings.NodeId.Value) != false;

    /// <summary>
    /// Called after each response. Success resets the backoff, and failure delays the next fetch.
    /// </summary>
    public void OnApplied(bool isSuccess)
    {
        if (isSuccess)
        {
            pause.Reset();
        }
        else
        {
            RetryAt = node.Shard.Now.PlusMs(pause.NextMs());
        }
    }

    /// <summary>
    /// Delays the next fetch. The fetcher uses this to poll a log that is being truncated or moved, because
    /// it is not notified when that work ends.
    /// </summary>
    public void DelayFetch(long ms) => RetryAt = node.Shard.Now.PlusMs(ms);

    /// <summary>
    /// Builds this partition's entry of a fetch request. The entry tells the leader that all records below
    /// the fetch offset are stored here, and names the epoch of the last one.
    /// </summary>
    public PartitionFetchSpec ToFetchSpec(int bytesMax)
    {
        WasRequested = true;
        return new PartitionFetchSpec(
            partition.Name,
            partition.TopicId,
            Log.EndOffset,
            epoch,
            Log.Epochs.Latest,
            Log.StartOffset,
            bytesMax)
        {
            CompactedEnd = Log.Settings.IsCompacted ? partition.CompactedEnd : Offset.None,
            LacksRoom = Log.LogDir.Room.IsFull && !Log.LogDir.Room.Admits(_use, _refusedBytes),
        };
    }

    /// <summary>Applies the leader's response. Returns false when the fetcher should back off.</summary>
    public async EngineTask<bool> Apply(
        FetchResponsePartitionData response, Lease buffer, BrokerConnection leader)
    {
        if (response.ErrorCode != ErrorCode.None)
        {
            return false;
        }
        if (response.DivergingEpoch.EndOffset >= 0)
        {
            node.Shard.Trace.Mark("replica-log-cut");
            var known = new EpochStart(
                new LeaderEpoch(response.DivergingEpoch.Epoch), new Offset(
                    response.DivergingEpoch.EndOffset));
            return await TruncateDiverged(known);
        }
        var records = MemoryMarshal.AsMemory(response.Records.Memory);
        if (MayHaveDivergedUnnoticed(response))
        {
            node.Shard.Trace.Mark("replica-unproven-end-cut");
            return await Truncate(KnownCommittedEnd);
        }
        // Without room the follower still learns the leader's offsets, which its retention needs.
        var hasRoom = records.IsEmpty || HasRoomFor(records.Length);
        partition.HasRefusedCopies = !hasRoom;
        records = hasRoom ? records : default;
        if (BeginsEarlier(records.Span) is { } first
            && !await ResetLogTo(first, Log.Producers.Below(first, node.Shard.Now)))
        {
            return false;
        }
        if (!await ExpectGaps(records, new Offset(response.HighWatermark)))
        {
            return false;
        }
        var gaps = EpochGaps.In(records.Span, Log);
        if (gaps is not null && !await gaps.AskLeader(this, node, leader))
        {
            return false;
        }
        WriteTimes? times = response.WriteAgeMs > 0 && IsCurrent && IsWritten ? new(Log.Store) : null;
        var isValid = IsCurrent && Append(records, buffer, gaps);
        // Recovery cannot read an epoch's start from a gap, so the checkpoint must have it.
        if (!await Log.Finish() || (gaps is { HasStarts: true } && IsCurrent && !await Log.Flush()))
        {
            return false;
        }
        if (times is { } before && IsCurrent && IsWritten)
        {
            before.Backdate(response.WriteAgeMs);
        }
        if (_use == SpaceUse.ShareCopies && Log.LogDir.Room.IsScarce
            && response.LogStartOffset > Log.StartOffset.Value)
        {
            await Log.Sync();    // a full leader prunes without giving the snapshots time to be flushed
        }
        if (!IsCurrent)
        {
            node.Shard.Trace.Mark("role-changed-in-append");
            return true;
        }
        var committed = Offset.Min(new Offset(response.HighWatermark), Log.StoredEnd);
        var hasAdvanced = AdvanceLogStart(Offset.Min(new Offset(response.LogStartOffset), committed));
        partition.OnLeaderHighWatermark(committed);
        partition.OnCompactedByAll(new Offset(response.CompactedByAll));
        return (!hasAdvanced || await SaveLogStart()) && isValid && hasRoom;
    }

    private bool HasRoomFor(int bytes)
    {
        _refusedBytes = Log.LogDir.Room.Admits(_use, bytes) ? 0 : bytes;
        return _refusedBytes == 0;
    }

    /// <summary>
    /// Whether the leader may have missed a divergence, because compaction has removed the start of the next
    /// epoch. Kafka does not say so, and sends no CompactedByAll. Truncating is safe, because a replica that
    /// ends below the leader's high watermark is neither in sync nor an eligible leader.
    /// </summary>
    private bool MayHaveDivergedUnnoticed(FetchResponsePartitionData response) =>
        (response.MayLackEpochStart || (response.CompactedByAll < 0 && Log.Settings.IsCompacted))
        && Log.Epochs.Latest < epoch
        && Log.EndOffset.Value < response.HighWatermark
        && KnownCommittedEnd < Log.EndOffset
        && !ContinuesEpoch(response.Records.Memory.Span);

    /// <summary>A later batch of the last local epoch proves that both logs agree below that batch.</summary>
    private bool ContinuesEpoch(ReadOnlySpan<byte> records) =>
        BatchFrame.Of(records) is { Framing: BatchFraming.Whole } frame
        && new RecordBatch(records[..(int)frame.SizeBytes]).PartitionLeaderEpoch == Log.Epochs.Latest.Value;

    /// <summary>
    /// Advances the log start offset, so that deleted records stay deleted if this node becomes leader.
    /// Returns true if the offset moved. This must happen before the high watermark advances. The leader does
    /// not check deleted offsets for divergence, so local records there may never have been committed.
    /// </summary>
    private bool AdvanceLogStart(Offset start)
    {
        if (start <= Log.StartOffset)
        {
            return false;
        }
        Log.AdvanceStart(start);
        return true;
    }

    /// <summary>
    /// Saves the log start offset in a checkpoint file if it lies inside a segment. Otherwise the first
    /// segment's base offset already gives it after a restart. Returns false on a disk error.
    /// </summary>
    private async EngineTask<bool> SaveLogStart() => !Log.IsStartWithinSegment
        || await Log.LogDir.LogStarts.Save(partition.Name, Log.StartOffset);

    /// <summary>
    /// Handles OFFSET_OUT_OF_RANGE. Resets the log if it ends below the leader's log start, and truncates it
    /// if it ends above the leader's log end. Returns false on a disk error.
    /// </summary>
    public async EngineTask<bool> HandleOutOfRange(LeaderRange leader)
    {
        node.Shard.Trace.Mark("replica-out-of-range");
        if (Log.EndOffset < leader.Start)
        {
            return await ResetLogTo(leader.Start, leader.Producers);
        }
        return Log.EndOffset <= leader.End || await Truncate(leader.End, diverged: leader.End);
    }

    /// <summary>
    /// Truncates to the leader's end of an epoch. If only deleted records remain, removes them too. After an
    /// unclean election their epoch may be above that of the leader's next batch, which recovery takes for
    /// damage.
    /// </summary>
    private async EngineTask<bool> TruncateDiverged(EpochStart known)
    {
        var isAllNewer = Log.Epochs.Starts is [var first, ..] && first.Epoch > known.Epoch;
        var point = Log.Epochs.TruncationPoint(known, partition.HighWatermark, Log.EndOffset);
        var diverged = point;
        if (point < Offset.Min(Log.EndOffset, Log.LogDir.GapsEnd(partition.Name)) && MayCopyAgain)
        {
            // An election has lost committed records, and compaction may have removed older values for them.
            node.Shard.Trace.Mark("compacted-replica-emptied");
            point = Offset.Zero;
        }
        if (!await Truncate(point, diverged))
        {
            return false;
        }
        var end = Log.EndOffset;
        var hasRemains = isAllNewer && IsCurrent && Log.StartOffset == end && Log.SizeBytes > 0;
        return !hasRemains || await ResetLogTo(end, Log.Producers.Below(end, node.Shard.Now));
    }

    /// <summary>
    /// Truncates the log where it diverges from the leader's. Returns false on a disk error.
    /// </summary>
    /// <param name="at">The new log end offset.</param>
    /// <param name="diverged">
    /// The leader lacks the records from here on. They are kept aside if they may have been committed. After
    /// a restart the high watermark is too low to tell, but the election has then recorded a possible loss.
    /// </param>
    private async EngineTask<bool> Truncate(Offset at, Offset? diverged = null)
    {
        var mayBeCommitted = diverged < partition.HighWatermark
            || (diverged < Log.EndOffset && node.ImageOf(partition)?.Loss is not null);
        LockForTruncation(at);
        if (mayBeCommitted)
        {
            await Log.Dropped.Keep(diverged!.Value);
        }
        var status = await Log.TruncateTo(at);
        partition.Unlock();
        return status == IoStatus.Ok;
    }

    /// <summary>
    /// Empties the log and restarts it at <paramref name="start"/>. Returns false on a disk error.
    /// </summary>
    private async EngineTask<bool> ResetLogTo(Offset start, ProducerStates producers)
    {
        LockForTruncation(Offset.Zero);    // no existing record may be read any more
        var status = await Log.TruncateFully(start, producers);
        partition.Unlock();
        return status == IoStatus.Ok;
    }

    private void LockForTruncation(Offset readableEnd)
    {
        var isFree = partition.TryLock();
        Invariant.Assert(isFree);
        Invariant.Assert(!partition.IsLeader);
        partition.OnTruncating(readableEnd);
    }

    /// <summary>
    /// Before fetched batches with offset gaps from compaction are appended, saves in a checkpoint file the
    /// offset below which gaps are expected. Otherwise the gaps would look like data loss after compaction is
    /// turned off. The saved offset is at least the leader's high watermark, to cover gaps not fetched yet.
    /// Returns false on a disk error.
    /// </summary>
    private async EngineTask<bool> ExpectGaps(ReadOnlyMemory<byte> records, Offset committed)
    {
        var end = LastGapEnd(records.Span);
        return end <= Log.LogDir.GapsEnd(partition.Name)
            || await Log.LogDir.CopiedGaps.Save(partition.Name, Offset.Max(end, committed));
    }

    /// <summary>
    /// Returns the first offset above the last gap in the fetched batches, or zero without a gap.
    /// </summary>
    private Offset LastGapEnd(ReadOnlySpan<byte> records)
    {
        var (next, end) = (Log.EndOffset.Value, 0L);
        while (BatchFrame.Of(records) is { Framing: BatchFraming.Whole } frame)
        {
            var batch = new RecordBatch(records[..(int)frame.SizeBytes]);
            end = batch.BaseOffset > next ? batch.BaseOffset : end;
            next = batch.BaseOffset + batch.LastOffsetDelta + 1;
            records = records[(int)frame.SizeBytes..];
        }
        return new Offset(end);
    }

    /// <summary>
    /// Returns the base offset of the first fetched batch if the local log is empty and starts above it,
    /// otherwise null. After DeleteRecords the leader's log may start inside a batch. The follower copies
    /// that whole batch, so its log must start at the batch's base offset.
    /// </summary>
    private Offset? BeginsEarlier(ReadOnlySpan<byte> records)
    {
        var frame = BatchFrame.Of(records);
        if (Log.StartOffset < Log.EndOffset || frame.Framing != BatchFraming.Whole)
        {
            return null;
        }
        var first = new Offset(new RecordBatch(records[..(int)frame.SizeBytes]).BaseOffset);
        return first < Log.EndOffset ? first : null;
    }

    /// <summary>
    /// Appends complete batches, and returns false at the first invalid one. A partial batch at the end is
    /// fetched again. A batch whose leader epoch is later than <see cref="Epoch"/> is invalid. Its sender has
    /// lost the leadership, and the sender's log was rewritten while the response was sent (KAFKA-18723).
    /// </summary>
    private bool Append(Memory<byte> bytes, Lease buffer, EpochGaps? gaps)
    {
        var isChecked = buffer.Loan is RelayedFetchResponse { HasValidBatches: true };
        while (true)
        {
            var frame = BatchFrame.Of(bytes.Span);
            if (frame.Framing != BatchFraming.Whole)
            {
                return frame.Framing == BatchFraming.Partial;
            }
            var batch = bytes[..(int)frame.SizeBytes];
            var header = new RecordBatch(batch.Span);
            if (!(isChecked || header.IsCrcValid)
                || header.BaseOffset < Log.EndOffset.Value
                || header.PartitionLeaderEpoch < Log.Epochs.Latest.Value
                || header.PartitionLeaderEpoch > epoch.Value)
            {
                node.Shard.Trace.Mark("replica-batch-refused");
                return false;
            }
            gaps?.AssignBelow(new Offset(header.BaseOffset), Log);
            Log.AppendCopy(batch, buffer);
            bytes = bytes[batch.Length..];
        }
    }
}
