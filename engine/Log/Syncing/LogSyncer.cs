using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Has the writes of one log made durable by its directory's <see cref="SharedSyncs"/>. The log may append
/// meanwhile, but must call <see cref="Settle"/> before it does anything else with its active segment.
/// </summary>
internal sealed class LogSyncer(IShard shard, PartitionLog log, LogStore store)
{
    /// <summary>Writing more than this twice takes longer than the sync of one more file.</summary>
    private const int CopiedBytesMax = 128 * 1024;

    private readonly List<EngineOp<bool>> _whenIdle = [];
    private bool _isWaiting;         // for the next round
    private long _waitingBytes;
    private Offset _requestedEnd;
    private Offset? _syncingEnd;     // what the running round covers; null if none runs
    private PreviousBatch? _last;    // the last batch of the active segment whose sync was requested
    private bool _hasLeftCopies;     // the journal's file may have some, even if they no longer count
    private string? _path;           // of that segment

    public bool IsIdle => !_isWaiting && _syncingEnd is null;

    /// <summary>Whether the journal may have copies of writes to the active segment.</summary>
    public bool IsJournaled { get; private set; }

    private SharedSyncs Syncs => store.LogDir.Syncs;

    /// <summary>Asks for a sync of the active segment itself.</summary>
    public void Request()
    {
        Syncs.SkipJournal();
        Join(log.WrittenEnd);
    }

    /// <summary>Asks that these batches become durable, which were just written at this position.</summary>
    public void Request(List<ReadOnlyMemory<byte>> batches, int position)
    {
        var sizeBytes = 0;
        foreach (var batch in batches)
        {
            sizeBytes += batch.Length;
        }
        _waitingBytes += sizeBytes;

        // A copy is useless unless all bytes before it become durable too.
        if (_last is { } previous && previous.EndBytes == position && _waitingBytes <= CopiedBytesMax)
        {
            _path ??= store.PathOf(LogFileNames.Segment(store.Active.BaseOffset));
            Syncs.Copy(_path, previous, batches, sizeBytes);
        }
        else
        {
            Syncs.SkipJournal();
        }
        var last = StoredBatch.Read(batches[^1].Span);
        _last = new PreviousBatch(position + sizeBytes, last.SizeBytes, last.Crc);
        Join(last.EndOffset);
    }

    /// <summary>Completes when all requested syncs have ended, with false if the log is offline.</summary>
    public EngineOp<bool> WhenIdle()
    {
        var idle = new EngineOp<bool>(shard);
        _whenIdle.Add(idle);
        NotifyIfIdle();
        return idle;
    }

    /// <summary>
    /// Completes when no sync runs, and the journal has no copy of this log's writes. Nothing may be written
    /// meanwhile. Returns false if the log is offline.
    /// </summary>
    /// <param name="erases">
    /// Whether the bytes of old copies must go too. Otherwise they could outlast the deletion of their
    /// records.
    /// </param>
    public async EngineTask<bool> Settle(bool erases)
    {
        while (!IsIdle || ((IsJournaled || (erases && _hasLeftCopies)) && !store.LogDir.IsOffline))
        {
            if (IsIdle)
            {
                _hasLeftCopies &= !erases;
                Syncs.ClearJournal(erases);
                Request();
            }
            await WhenIdle();
        }
        (_last, _path) = (null, null);
        return !log.IsOffline;
    }

    public void OnJournaled() => (IsJournaled, _hasLeftCopies) = (true, true);

    public void OnJournalCleared() => IsJournaled = false;

    /// <summary>Returns the active segment.</summary>
    public IFile BeginSync()
    {
        Invariant.Assert(_isWaiting);
        Invariant.Assert(_syncingEnd is null);
        (_isWaiting, _waitingBytes) = (false, 0);

        // With flush.messages, a write counts as written only after this round.
        _syncingEnd = Offset.Min(_requestedEnd, log.WrittenEnd);
        return store.Active.File!;
    }

    public void EndSync(IoStatus status)
    {
        var end = _syncingEnd!.Value;
        _syncingEnd = null;
        if (status != IoStatus.Ok)
        {
            log.OnFailure(status);
        }
        else if (!log.IsOffline)
        {
            log.OnSynced(end);
        }
        NotifyIfIdle();
    }

    private void Join(Offset end)
    {
        _requestedEnd = end;
        if (!_isWaiting)
        {
            _isWaiting = true;
            Syncs.Add(this);
        }
    }

    private void NotifyIfIdle()
    {
        if (!IsIdle)
        {
            return;
        }
        foreach (var idle in _whenIdle)
        {
            idle.Complete(!log.IsOffline);
        }
        _whenIdle.Clear();
    }
}
