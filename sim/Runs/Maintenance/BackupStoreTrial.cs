using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Backups;

namespace Testbed.Sim.Runs;

/// <summary>
/// The store of a run's backups, with its faults. It checks the part of promise V13 that concerns the store:
/// no job deletes an object of a listed backup, or the last whole backup of a cluster.
/// </summary>
internal sealed class BackupStoreTrial
{
    public const long LeaseMs = 600;
    public const int KeptCount = 2;

    private const string FormerManifest = "backups/19700101T000000.000Z.manifest";

    private readonly World _world;
    private readonly SimStore _store;
    private readonly Prng _random;
    private readonly SortedSet<string> _harmed = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, BackupManifest> _manifests = new(StringComparer.Ordinal);
    private string _catalogKey = "";
    private BackupCatalog? _catalog;
    private bool _hasFormer;

    public BackupStoreTrial(World world)
    {
        (_world, _store, _random) = (world, new(world), world.Stream("backup-store"));
        Bucket.Changed = OnChanged;
    }

    public SimBucket Bucket => _store.Bucket;

    public bool IsTroubled => _store.Troubles is [_, ..];

    /// <summary>The first harm that a job has done, or null.</summary>
    public string? Flaw { get; private set; }

    private IEnumerable<string> Listed => _catalog?.Backups ?? [];

    /// <summary>Adds a backup of release 7, of a cluster with this id that has lost its volumes.</summary>
    public void AddFormerCluster(string clusterId)
    {
        Bucket.Put("metadata/1-00000000.checkpoint", [0]);
        string[] lines =
            [$"testbed-backup 1 {clusterId} 0 1 0", $"partition {_random.NextUuid()} 0 old 0 0 0"];
        Bucket.Put(FormerManifest, BackupText.Write(lines));
        _hasFormer = true;
    }

    /// <summary>Returns a job's access to the store.</summary>
    /// <param name="shard">The job's shard.</param>
    /// <param name="isPaused">If true, the job stops for longer than its lease before some change.</param>
    /// <param name="isMisled">If true, some reads return wrong bytes, but never twice in a row.</param>
    public IObjectStore Connect(SimShard shard, bool isPaused, bool isMisled)
    {
        string[] changes = ["put manifests/", "put catalogs/", "put packs/", "delete "];
        var trigger = isPaused ? changes[_random.Below(changes.Length)] : null;
        var (resumedAt, garbled) = (default(Instant), new HashSet<string>(StringComparer.Ordinal));
        return new ShardStore(_store, shard) { SendingTime = SendingTime, Garble = isMisled ? Garble : null };

        Instant SendingTime(string verb, string key)
        {
            if (trigger is not null && $"{verb} {key}".StartsWith(trigger, StringComparison.Ordinal))
            {
                (trigger, resumedAt) = (null, _world.Now.PlusMs(_random.Between(LeaseMs, 4 * LeaseMs)));
            }
            return resumedAt;
        }

        void Garble(string key, Memory<byte> bytes)
        {
            if (!garbled.Remove(key) && !bytes.IsEmpty && _random.Chance(1, 4))
            {
                bytes.Span[_random.Below(bytes.Length)] ^= 1;
                garbled.Add(key);
            }
        }
    }

    /// <summary>Lets the store fail during the next backup, or harms an object before it.</summary>
    public void Disturb(bool isWanted)
    {
        _store.Troubles.Clear();
        if (isWanted && _random.Chance(1, 2))
        {
            StoreEffect[] effects =
                [StoreEffect.Failing, StoreEffect.Full, StoreEffect.LostResponse, StoreEffect.Late];
            var effect = effects[_random.Below(effects.Length)];
            var delayMs = effect == StoreEffect.Late ? 3 * LeaseMs : 0;
            _store.Troubles.Add(new(static _ => true, effect, (int)_random.Between(2, 20), delayMs));
        }
        else if (isWanted && _store.PendingCount == 0)
        {
            var folder = _random.Chance(1, 8) ? BackupKeys.Catalogs : BackupKeys.Packs;
            if (_random.Shuffled(Bucket.KeysIn(folder)) is [var key, ..] && _harmed.Add(key))
            {
                Harm(key);
            }
        }
    }

    /// <summary>Harms an object that has records of this backup, if there is one.</summary>
    public void HarmRecordsOf(BackupManifest backup)
    {
        var keys = backup.Partitions.SelectMany(static it => it.Pieces, static (_, it) => it.Range.Key);
        if (_random.Shuffled(keys.Distinct()) is [var key, ..] && _harmed.Add(key))
        {
            Harm(key);
        }
    }

    /// <summary>Judges the store after the jobs of one turn have ended.</summary>
    /// <param name="made">The backups that all jobs so far have reported, the oldest first.</param>
    public string? FlawAtRest(List<BackupManifest> made)
    {
        var complete = made.FindAll(static it => !it.Lacks.Any());
        var listed = Listed.Select(key => _manifests[key]).Where(static it => !it.Lacks.Any()).ToList();
        return _hasFormer && !Bucket.Objects.ContainsKey(FormerManifest)
                ? "deletes the last backup of a cluster that has lost its volumes"
            : complete is [.., var last] && !listed.Exists(it => it.TimeMs >= last.TimeMs)
                ? $"{last.Id} is reported as made, but is not in the store"
            : listed.Count < int.Min(KeptCount, complete.Count) ? $"keeps {listed.Count}"
            : Flaw;
    }

    /// <summary>Judges the store after a job has run alone and without faults.</summary>
    public string? FlawAfterPruning()
    {
        var whole = Listed.Select(key => _manifests[key])
            .Where(it => !it.Lacks.Any() && it.Ranges.All(IsIntact));
        var needed = Listed.SelectMany(key => _manifests[key].Ranges.Select(static it => it.Key).Append(key))
            .Append(_catalogKey).Append(Bucket.KeysIn(BackupKeys.Leases).Last());
        var needless = Bucket.Keys.Where(static it => BackupKeys.RunOf(it) is not null).Except(needed);
        return whole.Count() > KeptCount
            ? $"keeps {whole.Count()}"
            : needless.Select(static key => $"leaves {key}, which no backup needs").FirstOrDefault();
    }

    /// <summary>Waits until no late request is on its way.</summary>
    public async EngineTask AwaitRest(IShard shard)
    {
        while (_store.PendingCount > 0)
        {
            await shard.Delay(LeaseMs / 10);
        }
    }

    private bool IsIntact(StoredRange range) =>
        Bucket.Objects.ContainsKey(range.Key) && !_harmed.Contains(range.Key);

    private void Harm(string key)
    {
        var bytes = Bucket.Objects[key].ToArray();
        bytes[_random.Below(bytes.Length)] ^= 1;

        // Without its newest catalog, a store could go back to an older one that is not deleted yet.
        var canBeLost = BackupKeys.IsIn(key, BackupKeys.Packs);
        _ = canBeLost && _random.Chance(1, 2) ? Bucket.Delete(key) : Bucket.Put(key, bytes);
    }

    private void OnChanged(string key)
    {
        if (_harmed.Contains(key) || BackupKeys.IsIn(key, BackupKeys.Leases))
        {
            return;
        }
        if (!Bucket.Objects.TryGetValue(key, out var bytes))
        {
            Flaw ??= Listed.Any(it => it == key || _manifests[it].Ranges.Any(one => one.Key == key))
                ? $"deletes {key}, which a listed backup needs"
                : null;
        }
        else if (BackupKeys.IsIn(key, BackupKeys.Manifests))
        {
            _manifests[key] = BackupManifestText.TryParse(BackupText.TryRead(bytes)!)!;
        }
        else if (BackupKeys.IsIn(key, BackupKeys.Catalogs) && string.CompareOrdinal(key, _catalogKey) > 0)
        {
            (_catalogKey, _catalog) = (key, BackupCatalog.TryParse(BackupText.TryRead(bytes)!));
            Flaw ??= Listed.Where(_catalog!.IsReusable).SelectMany(it => _manifests[it].Ranges)
                .Where(it => !Bucket.Objects.ContainsKey(it.Key) && !_harmed.Contains(it.Key))
                .Select(static it => $"is listed without its object {it.Key}").FirstOrDefault();
        }
    }
}
