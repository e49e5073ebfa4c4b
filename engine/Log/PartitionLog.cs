using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// The log of one partition. Assigns offsets to batches, writes them and reads them back. Owns the segments,
/// the log's offsets, the leader epochs and the producer state. Leadership, waiting requests and the high
/// watermark belong to the caller.
/// Invariant: StartOffset, RecoveryPoint, SyncedEnd and StoredEnd are at most WrittenEnd, which is at most
/// EndOffset.
/// </summary>
internal sealed class PartitionLog
{
    private readonly IShard _shard;
    private readonly LogStore _store;
    private readonly SegmentLoader _loader;
    private readonly EpochFile _epochFile;
    private readonly LogWriter _writer;
    private readonly LogReader _reader;
    private readonly LogUpkeep _upkeep;
    private readonly FlushTimer _flushTimer;
    private readonly LinkedListNode<WriteWaits.Wait> _wait = new(default);
    private ILogListener? _listener;
    private SegmentRoller _roller;

    internal PartitionLog(IShard shard, LogStore store, LogState state)
    {
        _shard = shard;
        _store = store;
        LacksRecords = state.LacksRecords;
        Epochs = state.Epochs;
        Producers = state.Producers;
        Producers.Pack(unpackedMax: 0);    // the producers of all logs may fit the heap only when packed
        (StartOffset, WrittenEnd, EndOffset) = (state.StartOffset, state.EndOffset, state.EndOffset);
        StoredEnd = state.EndOffset;
        SyncedEnd = state.IsSynced ? state.EndOffset : state.RecoveryPoint;
        RecoveryPoint = state.RecoveryPoint;
        OfflineReason = state.OfflineReason;
        _flushTimer = new FlushTimer(shard, SyncWritten);
        _loader = new SegmentLoader(shard, store, this);
        _epochFile = new EpochFile(store, Epochs, state.SavedEpochs);
        _writer = new LogWriter(shard, this, store, _epochFile);
        _reader = new LogReader(shard, store, _loader, Epochs);
        _roller = new SegmentRoller(shard, Producers, store);
        if (store.HasActive && !IsOffline)
        {
            _roller.Resume(store.Active, state.FirstTimestampMs, Settings);
            store.Active.HasSpareSpace = Settings.IsPreallocated;
        }
        _upkeep = new LogUpkeep(shard, this, _writer);
    }

    public TopicPartition Partition => _store.Partition;

    internal bool HasRolledForLastBatch => _roller.HasRolled;

    /// <summary>The log directory that contains this log.</summary>
    public LogDirectory LogDir => _store.LogDir;

    /// <summary>The partition's directory inside its log directory.</summary>
    public string Directory => _store.Directory;

    public IDisk Disk => _store.Disk;

    public LogSettings Settings => _store.Settings;

    /// <summary>The log start offset. Records below it are deleted but may still be on disk.</summary>
    public Offset StartOffset { get; private set; }

    /// <summary>Kafka's log end offset: the next record's offset.</summary>
    public Offset EndOffset { get; private set; }

    /// <summary>Records below this offset are in the files. Followers may read them.</summary>
    public Offset WrittenEnd { get; private set; }

    /// <summary>
    /// Records below this offset are written, and synced if the settings require it. Only they count towards
    /// the high watermark.
    /// </summary>
    internal Offset StoredEnd { get; private set; }

    /// <summary>All records below this offset are known to be synced.</summary>
    internal Offset SyncedEnd { get; private set; }

    /// <summary>Whether a power failure could lose written records.</summary>
    internal bool HasUnsynced => SyncedEnd < WrittenEnd;

    /// <summary>Recovery after a crash does not need to scan the batches below this offset.</summary>
    public Offset RecoveryPoint { get; private set; }

    /// <summary>Whether the log ended below its recovery point when it was opened.</summary>
    public bool LacksRecords { get; }

    /// <summary>Whether the first segments were gone when the log was opened.</summary>
    internal bool LacksStart { get; set; }

    /// <summary>Null for the metadata log, and once the replica is removed.</summary>
    internal KeptStart? KeptStart { get; set; }

    public LeaderEpochs Epochs { get; }

    public ProducerStates Producers { get; private set; }

    /// <summary>The error message if the log is offline, otherwise null.</summary>
    public string? OfflineReason { get; private set; }

    public bool IsOffline => OfflineReason is not null;

    /// <summary>Whether the log is offline because of its own files, so that a new copy would help.</summary>
    internal bool IsDamaged { get; set; }

    /// <summary>Whether the first segment starts with records that DeleteRecords has deleted.</summary>
    public bool IsStartWithinSegment => _store.HasActive && StartOffset > _store.Segments[0].BaseOffset;

    /// <summary>Whether the log is closed or closing.</summary>
    public bool IsRetired => _upkeep.IsRetired;

    /// <summary>Whether the log's files may be modified.</summary>
    internal bool IsUsable => !IsOffline && !IsRetired;

    /// <summary>The size of all segments, including records below StartOffset.</summary>
    public long SizeBytes => _store.SizeBytes;

    public LogCompaction Compaction => field ??= new LogCompaction(_shard, this);

    internal DroppedRecords Dropped => field ??= new DroppedRecords(_shard, this);

    internal AsyncLock SegmentLock => _upkeep.SegmentLock;

    internal LogStore Store => _store;

    internal SegmentLoader Loader => _loader;

    /// <summary>The running copy to another log directory, or null.</summary>
    internal LogCopy? Copy { get; set; }

    public void Listen(ILogListener listener) => _listener = listener;

    /// <summary>Applies new settings. Stricter flush limits also cover records already written.</summary>
    public void Apply(LogSettings settings)
    {
        var isFlushedSooner = settings.IsFlushedSooner(Settings);
        _store.Settings = settings;
        if (isFlushedSooner)
        {
            SyncWritten();
        }
    }

    /// <summary>
    /// Expires idle producers, then checks the batch's producer epoch and sequence numbers. See
    /// <see cref="ProducerStates.CanAppend"/>.
    /// </summary>
    public SequenceVerdict CanAppend(in SequencedBatch batch)
    {
        ExpireProducers();
        return Producers.CanAppend(batch);
    }

    internal void ExpireProducers() => Producers.Expire(_shard.Now, Settings.ProducerExpirationMs);

    /// <summary>
    /// Appends a validated batch as leader: writes the next offset and the epoch into its header and queues
    /// it for writing. The log owns the bytes and retains <paramref name="owner"/> until they are written.
    /// </summary>
    public AppendedBatch Append(Memory<byte> batch, Lease? owner, LeaderEpoch epoch)
    {
        Invariant.Assert(!IsOffline);
        Invariant.Assert(epoch >= Epochs.Latest);
        return Add(StoredBatch.AssignOffset(batch.Span, EndOffset, epoch), batch, owner);
    }

    /// <summary>
    /// Appends a batch as follower, unchanged, so that the log matches the leader's byte for byte. Compaction
    /// on the leader may have left an offset gap before the batch.
    /// </summary>
    public AppendedBatch AppendCopy(Memory<byte> batch, Lease? owner = null)
    {
        Invariant.Assert(!IsOffline);
        var stored = StoredBatch.Read(batch.Span);
        Invariant.Assert(stored.BaseOffset >= EndOffset);
        Invariant.Assert(stored.Epoch >= Epochs.Latest);
        ExpireProducers();
        return Add(stored, batch, owner);
    }

    private AppendedBatch Add(in StoredBatch stored, Memory<byte> batch, Lease? owner)
    {
        Invariant.Assert(stored.SizeBytes == batch.Length);
        var checkpoint = _roller.Before(EndOffset, stored.Span, Settings);
        Epochs.Assign(stored.Epoch, stored.BaseOffset);
        var ended = Producers.OnAppended(stored, batch.Span, _shard.Now);
        Producers.Pack(_shard.Knobs.UnpackedProducers);
        EndOffset = stored.EndOffset;
        LogDir.Waits.OnAppended(_wait, batch.Length);
        _writer.Add(new PendingBatch(
            stored.Span,
            batch,
            owner?.Retain(),
            checkpoint,
            ended is { IsAborted: true } ? ended.Value.ToAborted() : null));

        _shard.Trace.EmitForAppend(
            new BatchAppended(Partition, stored.BaseOffset, stored.EndOffset, stored.Epoch, stored.Crc));
        if (stored.Attributes.IsTransactional && _shard.Trace.IsListening)
        {
            _shard.Trace.Emit(new TransactionalBatchAppended(
                Partition, stored, BatchMarker.TryRead(batch.Span, out var marker) ? marker : null));
        }

        return new AppendedBatch(stored.BaseOffset, stored.EndOffset);
    }

    /// <summary>
    /// Finds the batches for a fetch; see <see cref="LogReader.Read"/>. The bound must be at most
    /// <see cref="WrittenEnd"/>. The caller must release the slice.
    /// </summary>
    public EngineTask<LogSlice> Read(Offset from, Offset bound, int maxBytes, bool atLeastOne)
    {
        Invariant.Assert(from >= StartOffset);
        Invariant.Assert(bound <= WrittenEnd);
        return _reader.Read(from, bound, maxBytes, atLeastOne);
    }

    /// <summary>Like <see cref="Read"/>, but returns a copy of the batches; null if the read fails.</summary>
    internal async EngineTask<byte[]?> ReadCopy(Offset from, Offset bound, int maxBytes)
    {
        var slice = await Read(from, bound, maxBytes, atLeastOne: true);
        var bytes = new byte[slice.SizeBytes];
        var isRead = slice.Status == IoStatus.Ok;
        if (bytes.Length > 0)
        {
            var read = await Disk.Read(slice.Range.File, slice.Range.Offset, bytes);
            isRead = read.IsOk && read.Count == bytes.Length;
        }
        slice.Release();
        return isRead ? bytes : null;
    }

    /// <inheritdoc cref="LogReader.OffsetAfter"/>
    internal EngineTask<Offset?> OffsetAfter(in LogSlice slice) => _reader.OffsetAfter(slice);

    /// <summary>Finds the first record below the bound with at least the given timestamp.</summary>
    public EngineTask<TimeSearchResult> FindByTimestamp(long timestampMs, Offset bound) =>
        new TimestampSearch(_shard, _store, _loader, this).First(timestampMs, StartOffset, bound);

    /// <summary>Finds the first record with the largest timestamp below the bound.</summary>
    public EngineTask<TimeSearchResult> FindMaxTimestamp(Offset bound) =>
        new TimestampSearch(_shard, _store, _loader, this).Latest(StartOffset, bound);

    /// <summary>
    /// Returns the aborted transactions that overlap [<paramref name="from"/>, <paramref name="end"/>), for a
    /// read_committed fetch. Returns null if an index is unreadable.
    /// </summary>
    public EngineTask<List<AbortedTransaction>?> AbortedTransactions(Offset from, Offset end) =>
        new AbortedSearch(_store, _loader).Find(from, end);

    /// <summary>False once retention or compaction has removed the segment of a slice with records.</summary>
    public bool StillHas(in LogSlice slice) =>
        slice.Pin?.Segment is { } segment && _store.SegmentOf(segment.BaseOffset) == segment;

    /// <summary>Advances the log start offset (DeleteRecords) without deleting any file.</summary>
    public void AdvanceStart(Offset start)
    {
        Invariant.Assert(start <= WrittenEnd);
        if (start <= StartOffset)
        {
            return;
        }
        StartOffset = start;
        Epochs.TruncateFromStart(start);
        _listener?.OnStartMoved();
        _shard.Trace.EmitIfListening(new LogStartMoved(Partition, start));
    }

    /// <summary>Applies retention below the high watermark. Returns the number of deleted segments.</summary>
    public EngineTask<int> DeleteOldSegments(Offset highWatermark, long nowMs) =>
        new LogRetention(_shard, this).Run(highWatermark, nowMs);

    /// <summary>Starts a sync if any written record is unsynced.</summary>
    internal void SyncWritten() => _ = _upkeep.SyncWritten();

    /// <summary>Syncs the written records. Unlike <see cref="Flush"/>, this takes no space.</summary>
    internal EngineTask Sync() => _upkeep.SyncWritten();

    /// <summary>Completes when no writes or syncs are pending.</summary>
    public EngineOp<bool> Finish() => _writer.WhenIdle();

    /// <summary>
    /// Durably removes the batch that contains <paramref name="target"/> and all later batches. A target at
    /// or below the first batch leaves an empty log that ends at the target. Do not append until this
    /// completes.
    /// </summary>
    public EngineTask<IoStatus> TruncateTo(Offset target) =>
        new LogTruncation(_shard, this, _writer).To(target);

    /// <summary>
    /// Durably empties the log and restarts it at <paramref name="start"/> with the given producer state.
    /// </summary>
    public EngineTask<IoStatus> TruncateFully(Offset start, ProducerStates producers) =>
        new LogTruncation(_shard, this, _writer).Fully(start, producers);

    /// <summary>Durably renames the partition's directory. The log must not be in use yet.</summary>
    public async EngineTask<bool> Rename(string directory)
    {
        var renamed = await Disk.Rename(Directory, directory);
        _store.Snapshots.Directory = renamed.IsOk ? directory : Directory;
        return renamed.IsOk;
    }

    /// <summary>
    /// Syncs all batches, the indexes and a producer snapshot, so that the next open needs no recovery.
    /// Returns false if the disk failed.
    /// </summary>
    public EngineTask<bool> Flush() => _upkeep.Flush();

    /// <summary>Closes the log. Each file is closed after its last reader releases it.</summary>
    public EngineTask Close() => _upkeep.Close();

    /// <summary>
    /// Stops all changes to the files and completes when the directory can be renamed. No more appends are
    /// allowed; running reads finish normally.
    /// </summary>
    public EngineTask Retire() => _upkeep.Retire();

    internal void OnRetired()
    {
        _flushTimer.End();
        LogDir.Waits.Forget(_wait);
    }

    internal void GoOffline(string reason)
    {
        if (!IsOffline)
        {
            _writer.Abort();
            LogDir.Waits.Forget(_wait);
            _flushTimer.End();
            Compaction.Stop();
            OfflineReason = reason;
            _shard.Trace.EmitIfListening(new LogWentOffline(Partition, reason));
            _listener?.OnOffline(this);
        }
    }

    /// <summary>Called after a truncation has left the offsets [start, end).</summary>
    internal void OnTruncated(Offset start, Offset end, ProducerStates producers, long firstTimestampMs)
    {
        Producers = producers;
        _roller = new SegmentRoller(_shard, producers, _store);
        _roller.Resume(_store.Active, firstTimestampMs, Settings);
        (StartOffset, WrittenEnd, EndOffset) = (start, end, end);
        (SyncedEnd, StoredEnd) = (end, end);    // a truncation ends with a sync
        LogDir.Waits.Forget(_wait);
        _flushTimer.End();
        LowerRecoveryPoint(end);
        _shard.Trace.EmitIfListening(new LogTruncated(Partition, start, end));
        Copy?.OnTruncated(start == end ? Offset.Zero : _store.Active.BaseOffset);
    }

    internal void LowerRecoveryPoint(Offset target) => RecoveryPoint = Offset.Min(RecoveryPoint, target);

    internal EngineTask<IoStatus> SaveEpochs() => _epochFile.Write();

    /// <summary>
    /// Syncs the active segment and starts a new one. The caller must hold <see cref="SegmentLock"/>. Returns
    /// false if the disk failed.
    /// </summary>
    internal EngineOp<bool> Roll()
    {
        _roller.Begin(EndOffset, Settings);
        return _upkeep.QueueCheckpoint(beginsSegment: true);
    }

    internal void OnGroupWritten(Offset end, long sizeBytes, bool isSynced)
    {
        Invariant.Assert(end > WrittenEnd);
        Invariant.Assert(end <= EndOffset);
        WrittenEnd = end;
        if (isSynced || !Settings.SyncBeforeAcknowledge)
        {
            AdvanceStored(end);
        }
        if (isSynced)
        {
            SyncedEnd = end;
            _flushTimer.End();
        }
        else if (!Settings.SyncBeforeAcknowledge)
        {
            _flushTimer.Begin(Settings.FlushMs);
        }
        _shard.Trace.EmitForAppend(new LogWritten(Partition, end, isSynced));
        _listener?.OnWritten(this, sizeBytes);
    }

    internal void OnSynced(Offset end)
    {
        Invariant.Assert(end <= WrittenEnd);
        if (end <= SyncedEnd)
        {
            return;
        }
        SyncedEnd = end;
        AdvanceStored(end);
        if (!HasUnsynced)
        {
            _flushTimer.End();
        }
        _shard.Trace.EmitForAppend(new LogSynced(Partition, end));
        _listener?.OnSynced(this);
    }

    internal void OnCheckpoint(Offset at)
    {
        RecoveryPoint = Offset.Max(RecoveryPoint, at);
        OnSynced(WrittenEnd);
    }

    private void AdvanceStored(Offset end)
    {
        if (end > StoredEnd)
        {
            StoredEnd = end;
            LogDir.Waits.OnStored(_wait, isAll: end == EndOffset || !IsUsable);
        }
    }

    /// <summary>Takes the whole log directory offline after a disk error.</summary>
    internal void OnFailure(IoStatus status)
    {
        if (status == IoStatus.NoSpace)
        {
            LogDir.FailAsFull($"log directory {Disk.Name} is full");
        }
        else
        {
            LogDir.Fail($"writing to log directory {Disk.Name} failed");
        }
    }
}

/// <summary>
/// Notified when a log completes a write or goes offline. Called on the log's shard, never from within a call
/// to the log.
/// </summary>
internal interface ILogListener
{
    /// <summary>
    /// Called after a write of <paramref name="addedBytes"/> bytes has advanced
    /// <see cref="PartitionLog.WrittenEnd"/>.
    /// </summary>
    void OnWritten(PartitionLog log, long addedBytes);

    /// <summary>Called when the log goes offline. It stays offline until the node restarts.</summary>
    void OnOffline(PartitionLog log);

    /// <summary>Called after a sync has advanced <see cref="PartitionLog.SyncedEnd"/>.</summary>
    internal void OnSynced(PartitionLog log)
    {
    }

    /// <summary>Called after the log start offset has advanced.</summary>
    internal void OnStartMoved()
    {
    }
}

/// <summary>The offsets [BaseOffset, EndOffset) of an appended batch.</summary>
internal readonly record struct AppendedBatch(Offset BaseOffset, Offset EndOffset);
