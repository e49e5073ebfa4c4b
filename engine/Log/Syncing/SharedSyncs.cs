using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Lets the logs of one directory share their syncs. If 40 partitions each get a batch of 16 KiB and each
/// waits for a sync of its own, the disk makes 40 round trips for what it could write in one.
/// </summary>
/// <remarks>
/// <para>
/// One <i>round</i> runs at a time. A log that asks for a sync meanwhile waits for the next round, which
/// begins as soon as the running one has ended, and serves all waiting logs. No timer is involved, so a lone
/// write is synced at once, and the rounds grow with the load. A round takes one of three ways:
/// <code>
///   small writes to several logs   writes copies of them to the journal, and syncs only that file
///   one log, or large writes       syncs the segments, because a copy would cost more than it saves
///   the journal is full            syncs all segments that have copies in it, and then empties it
/// </code>
/// </para>
/// <para>
/// After a power cut, <see cref="JournalReplay"/> puts the copies back before any log is opened. That is safe
/// because a segment with copies in the journal is only appended to. Before a log rolls, truncates or closes,
/// it has the journal emptied. After a clean shutdown, all records are therefore where Kafka expects them.
/// </para>
/// <para>
/// The journal has at most 16 MiB. When it is full, acknowledgements wait until the segments are synced.
/// </para>
/// </remarks>
internal sealed class SharedSyncs(IShard shard, LogDirectory directory) : IWork
{
    private readonly IDisk _disk = directory.Disk;
    private readonly List<LogSyncer> _waiting = [];
    private readonly List<LogSyncer> _running = [];
    private readonly List<IFile> _segments = [];      // of _running
    private readonly List<LogSyncer> _journaled = [];    // the logs with entries in the journal
    private readonly List<EngineOp<IoStatus>> _whenSynced = [];    // completed by the next round
    private SyncJournal? _journal;    // null until an earlier one has been replayed
    private bool _hasUncopied;        // a waiting log has a write without a copy
    private bool _mustClear;          // the next round must empty the journal
    private bool _mustErase;          // and also free its bytes
    private bool _isRunning;          // SyncAll is running or scheduled

    /// <summary>Replays the journal of the previous process. Returns an error message, or null.</summary>
    public async EngineTask<string?> Recover(Func<EngineTask<bool>> onDamaged)
    {
        var problem = await new JournalReplay(shard, directory).Run(onDamaged);
        _journal = problem is null ? new SyncJournal(shard, _disk, directory.Room) : null;
        return problem;
    }

    /// <summary>Includes a log in the next round.</summary>
    public void Add(LogSyncer log)
    {
        _waiting.Add(log);
        Start();
    }

    /// <summary>Offers a waiting log's write to the journal.</summary>
    public void Copy(
        string path, in PreviousBatch previous, List<ReadOnlyMemory<byte>> batches, int sizeBytes) =>
        _hasUncopied = _hasUncopied || _journal?.TryAdd(path, previous, batches, sizeBytes) != true;

    /// <summary>Makes the next round sync the segments themselves.</summary>
    public void SkipJournal() => _hasUncopied = true;

    /// <summary>Makes the next round empty the journal, and perhaps also erase its bytes.</summary>
    public void ClearJournal(bool erases) => (_mustClear, _mustErase) = (true, _mustErase || erases);

    /// <summary>
    /// Completes after the next round. The directory's <see cref="IKeptNumber"/>s then cannot go back up.
    /// </summary>
    public EngineOp<IoStatus> NextRound()
    {
        var synced = new EngineOp<IoStatus>(shard);
        _whenSynced.Add(synced);
        Start();
        return synced;
    }

    public void Run(long token) => _ = SyncAll();

    /// <summary>Starts after the work that is already queued, so that its writes share the round.</summary>
    private void Start()
    {
        if (!_isRunning)
        {
            _isRunning = true;
            shard.Post(this, 0);
        }
    }

    private async EngineTask SyncAll()
    {
        while (_waiting.Count > 0 || _whenSynced.Count > 0)
        {
            var waitCount = _whenSynced.Count;
            var status = await Round();
            foreach (var log in _running)
            {
                log.EndSync(status);
            }
            for (var i = 0; i < waitCount; i++)
            {
                _whenSynced[i].Complete(status);
            }
            _whenSynced.RemoveRange(0, waitCount);
            _running.Clear();
            _segments.Clear();
            if (_journal is not null && !directory.IsOffline && !await _journal.NoteSynced())
            {
                directory.Fail($"writing to log directory {_disk.Name} failed");
            }
        }
        _isRunning = false;
    }

    private async EngineTask<IoStatus> Round()
    {
        if (directory.IsOffline)
        {
            TakeWaiting();
            _journal?.DropPending();
            return IoStatus.Failed;
        }
        var isWorthCopying = !_hasUncopied && _waiting.Count >= shard.Knobs.SyncJournalLogsMin;
        var isJournaled = isWorthCopying && !_mustClear && _journal!.TryMakeRoom();
        var clears = !isJournaled && (_mustClear || isWorthCopying || directory.Room.IsScarce);
        var erases = clears && _journal is { HasBytes: true } && (_mustErase || directory.Room.IsScarce);
        if (clears)
        {
            _journaled.ForEach(static log => log.Request());
        }
        TakeWaiting();
        if (isJournaled)
        {
            return await SyncCopies();
        }
        _journal?.DropPending();
        var synced = await _disk.SyncTogether(_segments, []);
        return synced.IsOk && (erases || (clears && _journaled.Count > 0))
            ? await Clear(erases)
            : synced.Status;
    }

    private void TakeWaiting()
    {
        foreach (var log in _waiting)
        {
            _running.Add(log);
            _segments.Add(log.BeginSync());
        }
        _waiting.Clear();
        (_hasUncopied, _mustClear, _mustErase) = (false, false, false);
        if (_segments.Count > 1)
        {
            shard.Trace.Mark("sync-shared");
        }
    }

    private async EngineTask<IoStatus> SyncCopies()
    {
        shard.Trace.Mark("sync-journaled");
        foreach (var log in _running)
        {
            if (!log.IsJournaled)
            {
                log.OnJournaled();
                _journaled.Add(log);
            }
        }
        var status = await _journal!.Write(_segments);
        if (status != IoStatus.NoSpace)
        {
            return status;
        }

        // Another program has filled the disk. The segments have their space already.
        ClearJournal(erases: true);
        return (await _disk.SyncTogether(_segments, [])).Status;
    }

    private async EngineTask<IoStatus> Clear(bool erases)
    {
        var status = await _journal!.Clear(erases);
        if (status == IoStatus.Ok)
        {
            _journaled.ForEach(static log => log.OnJournalCleared());
            _journaled.Clear();
        }
        else
        {
            directory.Fail($"writing to log directory {_disk.Name} failed");    // no log may be waiting
        }
        return status;
    }
}
