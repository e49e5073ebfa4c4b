using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// One partition's log: gives batches their offsets, brings them to the disk and finds them again. Owns the
/// segments, the leader epochs and the producers' state; who leads, who waits and how far readers may read is
/// its caller's. StartOffset, RecoveryPoint and SyncedEnd are at most WrittenEnd, which is at most EndOffset.
/// </summary>
public sealed class PartitionLog
{
    private readonly IShard _shard;
    private readonly LogStore _store;
    private readonly SegmentLoader _loader;
    private readonly EpochFile _epochFile;
    private readonly LogWriter _writer;
    private readonly LogReader _reader;
    private readonly LogUpkeep _upkeep;
    private readonly FlushTimer _flushTimer;
    private ILogListener? _listener;
    private SegmentRoller _roller;

    internal PartitionLog(
        IShard shard, TopicPartition partition, LogStore store, LogSettings settings, LogState state)
    {
        _shard = shard;
        _store = store;
        Settings = settings;
        Partition = partition;
        LacksRecords = state.LacksRecords;
        Epochs = state.Epochs;
        Producers = state.Producers;
        (StartOffset, WrittenEnd, EndOffset) = (state.StartOffset, state.EndOffset, state.EndOffset);
        SyncedEnd = state.IsSynced ? state.EndOffset : state.RecoveryPoint;
        RecoveryPoint = state.RecoveryPoint;
        OfflineReason = state.OfflineReason;
        _flushTimer = new FlushTimer(shard, this);
        _loader = new SegmentLoader(shard, this, store);
        _epochFile = new EpochFile(store, Epochs, state.SavedEpochs);
        _writer = new LogWriter(shard, this, store, _epochFile, settings);
        _reader = new LogReader(shard, this, store, _loader);
        _roller = new SegmentRoller(shard, Producers);
        if (store.HasActive && !IsOffline)
        {
            _roller.Resume(store.Active, state.FirstTimestampMs, settings);
            store.Active.HasSpareSpace = settings.IsPreallocated;
        }
        _upkeep = new LogUpkeep(shard, this, _writer);
    }

    public TopicPartition Partition { get; }

    /// <summary>The log directory it lies in.</summary>
    public LogDirectory Place => _store.Place;

    /// <summary>The partition's directory inside its log directory.</summary>
    public string Directory => _store.Directory;

    public IDisk Disk => _store.Disk;

    public LogSettings Settings { get; private set; }

    /// <summary>Records below are deleted, whether or not their bytes are still there.</summary>
    public Offset StartOffset { get; private set; }

    /// <summary>Kafka's log end offset: the next record's offset.</summary>
    public Offset EndOffset { get; private set; }

    /// <summary>Records below are in the file, and synced where the topic asks for that.</summary>
    public Offset WrittenEnd { get; private set; }

    /// <summary>All records below this offset are known to be synced.</summary>
    internal Offset SyncedEnd { get; private set; }

    /// <summary>A power cut may take some of the written records.</summary>
    internal bool HasUnsynced => SyncedEnd < WrittenEnd;

    /// <summary>After a crash, nothing below has to be examined.</summary>
    public Offset RecoveryPoint { get; private set; }

    /// <summary>It ended below its recovery point when it was opened.</summary>
    public bool LacksRecords { get; }

    public LeaderEpochs Epochs { get; }

    public ProducerStates Producers { get; private set; }

    /// <summary>Why the log is offline, for people; null while it works.</summary>
    public string? OfflineReason { get; private set; }

    public bool IsOffline => OfflineReason is not null;

    /// <summary>DeleteRecords has left a segment that begins with deleted records.</summary>
    public bool IsStartWithinSegment => _store.HasActive && StartOffset > _store.Segments[0].BaseOffset;

    /// <summary>The log is, or is being, closed.</summary>
    public bool IsRetired => _upkeep.IsRetired;

    /// <summary>Its files may be changed.</summary>
    internal bool IsUsable => !IsOffline && !IsRetired;

    /// <summary>Bytes in the log's segments, also of records below StartOffset.</summary>
    public long SizeBytes => _store.SizeBytes;

    public LogCompaction Compaction => field ??= new LogCompaction(_shard, this);

    internal ExclusiveTurns Turns => _upkeep.Turns;

    internal LogStore Store => _store;

    internal SegmentLoader Loader => _loader;

    /// <summary>The copy that is being made of this log, to go on elsewhere; usually null.</summary>
    internal LogCopy? Copy { get; set; }

    public void Listen(ILogListener listener) => _listener = listener;

    /// <summary>Limits on unsynced records also hold for those that are written already.</summary>
    public void Apply(LogSettings settings)
    {
        var isFlushedSooner = settings.IsFlushedSooner(Settings);
        Settings = settings;
        _writer.Apply(settings);
        if (isFlushedSooner)
        {
            SyncWritten();
        }
    }

    /// <summary>
    /// Decides on a batch by its producer's sequence; see <see cref="ProducerStates.CanAppend"/>. Producers
    /// that have been idle for too long are forgotten first.
    /// </summary>
    public SequenceVerdict CanAppend(in SequencedBatch batch)
    {
        Producers.Expire(_shard.Now, Settings.ProducerExpirationMs);
        return Producers.CanAppend(batch);
    }

    /// <summary>
    /// Gives a checked batch the next offsets, patches them and the epoch into its header and hands it to the
    /// writer. The bytes belong to the log until they are written; <paramref name="owner"/>, held once more
    /// here, keeps them alive.
    /// </summary>
    public AppendedBatch Append(Memory<byte> batch, Lease? owner, LeaderEpoch epoch)
    {
        Invariant.Assert(!IsOffline);
        Invariant.Assert(epoch >= Epochs.Latest);
        return Add(StoredBatch.Place(batch.Span, EndOffset, epoch), batch, owner);
    }

    /// <summary>
    /// Appends a batch as its leader has it, with its offsets and epoch: a follower's log is the same,
    /// byte by byte. Compaction may have left out the records before it.
    /// </summary>
    public AppendedBatch AppendCopy(Memory<byte> batch)
    {
        Invariant.Assert(!IsOffline);
        var stored = StoredBatch.Read(batch.Span);
        Invariant.Assert(stored.BaseOffset >= EndOffset);
        Invariant.Assert(stored.Epoch >= Epochs.Latest);
        return Add(stored, batch, null);
    }

    private AppendedBatch Add(in StoredBatch stored, Memory<byte> batch, Lease? owner)
    {
        Invariant.Assert(stored.SizeBytes == batch.Length);
        var checkpoint = _roller.Before(EndOffset, stored.Span, Settings);
        Epochs.Assign(stored.Epoch, stored.BaseOffset);
        var ended = Producers.OnAppended(stored, batch.Span, _shard.Now);
        EndOffset = stored.EndOffset;
        _writer.Add(new PendingBatch(
            stored.Span,
            batch,
            owner?.Retain(),
            checkpoint,
            ended is { IsAborted: true } ? ended.Value.ToAborted() : null));

        Emit(new BatchAppended(Partition, stored.BaseOffset, stored.EndOffset, stored.Epoch, stored.Crc));
        return new AppendedBatch(stored.BaseOffset, stored.EndOffset);
    }

    /// <summary>
    /// Batches for a fetch; see <see cref="LogReader.Read"/>. The bound is at most <see cref="WrittenEnd"/>.
    /// Whoever reads releases the slice.
    /// </summary>
    public EngineTask<LogSlice> Read(Offset from, Offset bound, int maxBytes, bool atLeastOne)
    {
        Invariant.Assert(from >= StartOffset);
        Invariant.Assert(bound <= WrittenEnd);
        return _reader.Read(from, bound, maxBytes, atLeastOne);
    }

    /// <summary>
    /// The first record below <paramref name="bound"/> that is at least as late, if there is one.
    /// </summary>
    public EngineTask<TimeSearchResult> FindByTimestamp(long timestampMs, Offset bound) =>
        new TimestampSearch(_shard, _store, _loader).First(timestampMs, StartOffset, bound);

    /// <summary>
    /// The first record below <paramref name="bound"/> with the largest timestamp, if there is any record.
    /// </summary>
    public EngineTask<TimeSearchResult> FindMaxTimestamp(Offset bound) =>
        new TimestampSearch(_shard, _store, _loader).Latest(StartOffset, bound);

    /// <summary>
    /// The aborted transactions with records in [<paramref name="from"/>, <paramref name="end"/>), for a
    /// reader of committed records; null when an index cannot be read.
    /// </summary>
    public EngineTask<List<AbortedTransaction>?> AbortedTransactions(Offset from, Offset end) =>
        new AbortedSearch(_store, _loader).Find(from, end);

    /// <summary>
    /// Deletes the records below <paramref name="start"/> logically (DeleteRecords). Never moves back.
    /// </summary>
    public void AdvanceStart(Offset start)
    {
        Invariant.Assert(start <= WrittenEnd);
        if (start <= StartOffset)
        {
            return;
        }
        StartOffset = start;
        Epochs.TruncateFromStart(start);
        Emit(new LogStartMoved(Partition, start));
    }

    /// <summary>
    /// Deletes the oldest segments that the settings let go, none above the high watermark; tells how many.
    /// </summary>
    public EngineTask<int> DeleteOldSegments(Offset highWatermark, long nowMs) =>
        new LogRetention(_shard, this).Run(highWatermark, nowMs);

    /// <summary>Begins to sync all written records, if some are not.</summary>
    internal void SyncWritten() => _ = _upkeep.SyncWritten();

    /// <summary>Completes when nothing is on its way to the disk any more.</summary>
    public EngineOp<bool> Finish() => _writer.WhenIdle();

    /// <summary>
    /// Cuts the log at the batch that holds <paramref name="target"/>, which goes too, durably; nothing may
    /// be appended meanwhile. A target at or below the log's first batch leaves it empty, ending there.
    /// </summary>
    public EngineTask<IoStatus> TruncateTo(Offset target) =>
        new LogTruncation(_shard, this, _writer).To(target);

    /// <summary>
    /// Empties the log, durably; the next record gets the offset <paramref name="start"/>, and the log goes
    /// on with the producers that were known there.
    /// </summary>
    public EngineTask<IoStatus> TruncateFully(Offset start, ProducerStates producers) =>
        new LogTruncation(_shard, this, _writer).Fully(start, producers);

    /// <summary>Gives its directory another name, durably. Nobody may use the log yet.</summary>
    public async EngineTask<bool> Rename(string directory)
    {
        var renamed = await Disk.Rename(Directory, directory);
        _store.Snapshots.Directory = renamed.IsOk ? directory : Directory;
        return renamed.IsOk;
    }

    /// <summary>
    /// Brings everything to the disk for good, with indexes and snapshots, so that nothing has to be examined
    /// when the log is opened next. False when the disk has failed.
    /// </summary>
    public EngineTask<bool> Flush() => _upkeep.Flush();

    /// <summary>
    /// Gives the files back, once those who read have let go of them. The log is not used afterwards.
    /// </summary>
    public EngineTask Close() => _upkeep.Close();

    /// <summary>
    /// Ends everything that is done to the files, and completes then: the directory may be renamed. Nothing
    /// is appended any more; what is being read is read to its end.
    /// </summary>
    public EngineTask Retire() => _upkeep.Retire();

    /// <summary>Compaction may have left out the records before an offset.</summary>
    internal bool MayHaveGap(Offset offset) =>
        Settings.IsCompacted || offset <= Place.GapsEnd(Partition);

    internal void OnRetired() => _flushTimer.End();

    internal void GoOffline(string reason)
    {
        if (!IsOffline)
        {
            _writer.GiveUp();
            _flushTimer.End();
            OfflineReason = reason;
            Emit(new LogWentOffline(Partition, reason));
            _listener?.OnOffline(this);
        }
    }

    /// <summary>The log now is what lies in [start, end).</summary>
    internal void OnTruncated(Offset start, Offset end, ProducerStates producers, long firstTimestampMs)
    {
        Producers = producers;
        _roller = new SegmentRoller(_shard, producers);
        _roller.Resume(_store.Active, firstTimestampMs, Settings);
        (StartOffset, WrittenEnd, EndOffset) = (start, end, end);
        BecomeSynced();    // a truncation ends with a sync
        LowerRecoveryPoint(end);
        Emit(new LogTruncated(Partition, start, end));
        Copy?.OnTruncated(start == end ? Offset.Zero : _store.Active.BaseOffset);
    }

    internal void LowerRecoveryPoint(Offset target) => RecoveryPoint = Offset.Min(RecoveryPoint, target);

    internal EngineTask<IoStatus> SaveEpochs() => _epochFile.Write();

    /// <summary>
    /// Ends the active segment here, durably, and begins another; its caller has the turn. False when the
    /// disk failed.
    /// </summary>
    internal EngineOp<bool> Roll()
    {
        _roller.Begin(EndOffset, Settings);
        return _upkeep.Reach(beginsSegment: true);
    }

    internal void OnGroupWritten(Offset end, long sizeBytes, bool isSynced)
    {
        Invariant.Assert(end > WrittenEnd);
        Invariant.Assert(end <= EndOffset);
        WrittenEnd = end;
        if (isSynced)
        {
            BecomeSynced();
        }
        else
        {
            _flushTimer.Begin();
        }
        Emit(new LogWritten(Partition, end, isSynced));
        _listener?.OnWritten(this, sizeBytes);
    }

    internal void OnSynced()
    {
        BecomeSynced();
        Emit(new LogSynced(Partition, SyncedEnd));
    }

    internal void OnCheckpoint(Offset at)
    {
        BecomeSynced();
        RecoveryPoint = Offset.Max(RecoveryPoint, at);
    }

    /// <summary>A disk that fails takes its whole directory along.</summary>
    internal void OnFailure(IoStatus status)
    {
        var name = Disk.Name;
        Place.Fail(status == IoStatus.NoSpace
            ? $"log directory {name} is full; free space and start the node again"
            : $"writing to log directory {name} failed");
    }

    private void BecomeSynced()
    {
        SyncedEnd = WrittenEnd;
        _flushTimer.End();
    }

    private void Emit<T>(in T happened)
        where T : struct, ITraceEvent
    {
        if (_shard.Trace.IsListening)
        {
            _shard.Trace.Emit(happened);
        }
    }
}
