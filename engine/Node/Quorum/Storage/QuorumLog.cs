using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Node.Quorum;

/// <summary>
/// The metadata log on disk, `__cluster_metadata-0`, and its quorum-state file. Every batch is synced before
/// it counts as written.
/// </summary>
internal sealed class QuorumLog
{
    public const string Topic = "__cluster_metadata";
    public const string Directory = Topic + "-0";
    public const string StatePath = Directory + "/" + QuorumStateText.FileName;

    // The highest epoch that recovery accepts. It leaves one more epoch for the next leader.
    private static readonly LeaderEpoch NewestEpoch = new(int.MaxValue - 1);

    private readonly PartitionLog _log;
    private readonly IKeptNumber _syncedEnd;    // tells the next start a damaged tail from a torn write
    private readonly int _readBytes;
    private bool _hasLostLog;

    private QuorumLog(PartitionLog log, IKeptNumber syncedEnd, int readBytes) =>
        (_log, _syncedEnd, _readBytes) = (log, syncedEnd, readBytes);

    /// <summary>Why the log cannot be used; null when it can.</summary>
    public string? Problem => _log.OfflineReason;

    /// <inheritdoc cref="PartitionLog.IsDamaged"/>
    public bool IsDamaged => _log.IsDamaged;

    /// <summary>The partition's directory, for messages.</summary>
    public string Place => $"{_log.Disk.Name}/{Directory}";

    public Offset Start => _log.StartOffset;

    public Offset End => _log.EndOffset;

    public Offset WrittenEnd => _log.WrittenEnd;

    /// <summary>The time of the last record in Unix milliseconds; null if there is none.</summary>
    public long? LastMs => _log.Store.Segments.LastOrDefault(static it => it.SizeBytes > 0)?.MaxTimestampMs;

    public WriteWaits Waits => _log.LogDir.Waits;

    public LeaderEpochs Epochs => _log.Epochs;

    /// <summary>
    /// Opens the log, whose directory must exist, with <paramref name="start"/> as log start offset.
    /// </summary>
    public static async EngineTask<QuorumLog> Open(IShard shard, LogDirectory logDir, Offset start)
    {
        var syncedEnd = logDir.Disk.Keep(Directory);
        var opening = new LogOpening
        {
            NewestEpoch = NewestEpoch,
            StartOffset = start,
            SyncedEnd = new Offset(syncedEnd.SyncedBefore),
        };
        var name = new TopicPartition(Topic, 0);

        // Segments are small, because a start scans all of them and a snapshot frees only whole segments.
        var settings = new LogSettings(8 << 20, 4096, SyncBeforeAcknowledge: true)
        {
            FlushMessages = 1,
            SyncsAlone = true,
        };
        var log = await LogOpener.Open(shard, logDir, Directory, name, settings, opening);
        var opened = new QuorumLog(log, syncedEnd, shard.Knobs.MetadataReadBytes);
        if (!log.IsOffline && log.EndOffset < opening.SyncedEnd)
        {
            // The files were set aside or replaced, and new records will reuse those offsets.
            opened.KeepSyncedEnd(log.SyncedEnd);
            opened.Check(await logDir.Syncs.NextRound());
        }
        return opened;
    }

    public void Listen(ILogListener listener) => _log.Listen(listener);

    /// <summary>Reads the saved election state. Returns NotFound and null in a new directory.</summary>
    public async EngineTask<(IoStatus Status, ElectionState? State)> ReadState()
    {
        var (status, text) = await AtomicText.Read(_log.Disk, StatePath);
        var state = text is null ? null : QuorumStateText.TryParse(text);
        _hasLostLog = state is { HasLostLog: true };

        // A killed process may have renamed the file without a sync, and a power cut would undo its vote.
        // Recovery has synced the directory only if it has a segment.
        if (state is not null && Start == End && !Check((await _log.Disk.SyncDirectory(Directory)).Status))
        {
            return (IoStatus.Failed, null);
        }
        return (status == IoStatus.Ok && state is null ? IoStatus.Failed : status, state);
    }

    /// <summary>Saves the election state durably. Returns false on a disk error.</summary>
    public async EngineTask<bool> SaveState(ElectionState state)
    {
        var isSaved = Check(await AtomicText.Write(_log.Disk, StatePath, QuorumStateText.Format(state)));
        if (isSaved && _hasLostLog && !state.HasLostLog)
        {
            _hasLostLog = false;
            await DamagedQuorumLog.Delete(_log.Disk);
        }
        return isSaved;
    }

    /// <summary>
    /// Returns whether an I/O operation succeeded. A failure takes the log directory offline and is never
    /// retried (see IDisk).
    /// </summary>
    public bool Check(IoStatus status)
    {
        if (status == IoStatus.Ok)
        {
            return true;
        }
        var failure = $"writing the metadata log in log directory {_log.Disk.Name} failed";
        if (status == IoStatus.NoSpace)
        {
            _log.LogDir.FailAsFull($"{failure}, because the disk is full");
        }
        else
        {
            _log.LogDir.Fail(failure);
        }
        return false;
    }

    public void Append(LogBatch batch)
    {
        KeepSyncedEnd(_log.SyncedEnd);
        var appended = _log.Append(batch.Bytes, owner: null, batch.Epoch);
        Invariant.Assert(appended.BaseOffset == batch.Start);
        Invariant.Assert(appended.EndOffset == batch.End);
    }

    public EngineTask<IoStatus> Truncate(Offset end)
    {
        KeepSyncedEnd(Offset.Zero);    // a truncation syncs this before it removes anything
        return _log.TruncateTo(end);
    }

    /// <summary>
    /// Takes the log directory offline if a truncation has met damage. A batch header with a wrong offset
    /// makes it remove too much, and the Raft core would count the removed records as stored.
    /// </summary>
    public void CheckTruncatedTo(Offset end)
    {
        if (Problem is not null || End < end)
        {
            _log.LogDir.Fail($"the metadata log in {_log.Disk.Name} is damaged at offset {End}");
        }
    }

    /// <summary>Deletes all records. The log continues at <paramref name="start"/>.</summary>
    public EngineTask<IoStatus> Empty(Offset start)
    {
        KeepSyncedEnd(Offset.Zero);
        return _log.TruncateFully(start, new ProducerStates());
    }

    /// <summary>Advances the log start offset without deleting segments.</summary>
    public void Forget(Offset start) => _log.AdvanceStart(start);

    /// <summary>Advances the log start offset and deletes the segments that are entirely below it.</summary>
    public async EngineTask Trim(Offset start, long nowMs)
    {
        Forget(start);
        await _log.DeleteOldSegments(start, nowMs);
    }

    /// <summary>
    /// Reads the batches between <paramref name="from"/> and <paramref name="bound"/>. It may stop after the
    /// first batch. Returns null if the read fails.
    /// </summary>
    public async EngineTask<IReadOnlyList<LogBatch>?> Read(Offset from, Offset bound) =>
        await _log.ReadCopy(from, bound, _readBytes) is { } bytes ? BatchBytes.TryRead(bytes) : null;

    /// <inheritdoc cref="SegmentFileCheck.Run"/>
    public EngineTask<string?> FindDamage(IShard shard) => new SegmentFileCheck(shard, _log).Run();

    /// <summary>Ends the active segment, so that it can be deleted. Returns false on a disk error.</summary>
    public async EngineTask<bool> Roll()
    {
        await _log.SegmentLock.Take();
        var isRolled = _log.IsUsable
            && (!_log.Store.HasActive || _log.Store.Active.SizeBytes == 0 || await _log.Roll());
        _log.SegmentLock.End();
        return isRolled;
    }

    public EngineTask Close() => _log.Close();

    /// <summary>Flushes the log and its indexes before a shutdown.</summary>
    public EngineTask<bool> Flush()
    {
        KeepSyncedEnd(_log.SyncedEnd);
        return _log.Flush();
    }

    private void KeepSyncedEnd(Offset end) => _syncedEnd.Set(end.Value, end.Value);
}
