using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Backups;
using Testbed.Maintenance.Queries;
using Testbed.Sim;
using Testbed.Sim.Exploring;
using Testbed.Sim.Runs;

namespace Testbed.Tests.Planted;

/// <summary>
/// Two jobs add a backup to one store and prune it, in an order of their requests that the caller chooses.
/// </summary>
/// <remarks>
/// The jobs are the real ones, but copy numbers in place of a cluster's records. The clock is a third actor,
/// which may let a lease expire whenever a job waits for it. So a job can be paused before each request, for
/// any time.
/// </remarks>
internal sealed class BackupJobRace
{
    private const int Clock = 0;
    private const int RecordsKept = 2;

    private readonly World _world;
    private readonly BackupStoreTrial _trial;
    private readonly Uuid _id;
    private readonly List<BackupManifest> _made = [];
    private readonly SortedDictionary<int, WaitingStore> _running = [];
    private int _jobCount;
    private int _cutCount;
    private string? _failure;

    public BackupJobRace(ulong seed)
    {
        _world = new(new WorldOptions { Seed = seed });
        (_trial, _id) = (new(_world), _world.Stream("ids").NextUuid());
    }

    public bool HasLostLease => _world.Trace.Marks.ContainsKey("backup-lease-lost");

    /// <summary>Returns what is wrong, or null.</summary>
    public string? Run(IEventChoice choice)
    {
        for (var count = 0; count < BackupStoreTrial.KeptCount; count++)
        {
            RunAlone();
        }
        Start(copiesAll: false);
        Start(copiesAll: _world.Seed % 2 == 0);
        Finish(choice);
        var flaw = _trial.FlawAtRest(_made);
        RunAlone();
        return _world.Violation?.Promise.Words
            ?? flaw ?? _trial.FlawAtRest(_made) ?? _trial.FlawAfterPruning() ?? _failure;
    }

    private void RunAlone()
    {
        Start(copiesAll: false);
        Finish(choice: null);
    }

    private void Start(bool copiesAll)
    {
        var number = ++_jobCount;
        var options =
            new BackupOptions { CopiesAll = copiesAll, Retention = new(BackupStoreTrial.KeptCount) };
        _world.AddNode(new(number), shard => _ = RunJob((SimShard)shard, number, options));
        _world.RunForMs(1);
    }

    private void Finish(IEventChoice? choice)
    {
        while (_running.Count > 0 && _world.Violation is null)
        {
            var ready = _running.Select(static it => it.Value.HasRequest ? it.Key : Clock).Distinct()
                .Select(static actor => new ReadyEvent(0, actor, default, default)).ToList();
            var actor = ready[ready.Count == 1 ? 0 : choice!.Choose(ready, 0)].Actor;
            if (actor != Clock)
            {
                _running[actor].PassNext();
            }
            _world.RunForMs(actor == Clock ? BackupLease.UsualMs : 1);
        }
    }

    private async EngineTask RunJob(SimShard shard, int number, BackupOptions options)
    {
        _running[number] = new(shard, _trial.Bucket);
        var objects = new BackupObjects(shard, _running[number]);
        var job = new BackupJob(objects, options, new()) { Copy = Copy, Made = _made.Add };
        try
        {
            await job.Run("cluster");
        }
        catch (MaintenanceException error)
        {
            // Two jobs that keep taking the store from each other give up.
            _failure ??= error.Cause == StopCause.Busy ? null : error.Message;
        }
        _running.Remove(number);
    }

    /// <summary>Each cut has one more record, and has lost the oldest one.</summary>
    private async EngineTask<BackupManifest> Copy(BackupWriter writer, BackupBasis basis)
    {
        var (end, packs) = (++_cutCount, new PackWriter(writer));
        var saved = basis.Of(_id, new("numbers", 0), [_id]);
        saved.Start = int.Max(0, end - RecordsKept);
        saved.Pieces.RemoveAll(it => it.End <= saved.Start);
        for (var offset = long.Max(saved.Start, saved.End); offset < end; offset++)
        {
            saved.Pieces.Add(new(offset, offset + 1, offset + 1, 0, Store(offset)));
        }
        saved.End = end;
        var manifest = new BackupManifest(basis.ClusterId, end, Store(end), [saved]) { Processes = [_id] };
        await packs.Flush();
        return manifest;

        StoredRange Store(long number)
        {
            byte[] bytes = [(byte)number];
            return packs.AddAlone(bytes, Crc32C.Of(bytes));
        }
    }
}
