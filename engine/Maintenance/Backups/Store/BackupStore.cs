using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Maintenance.Backups;

/// <summary>A store of backups, as it was at one moment. Reading it needs no lease.</summary>
internal sealed class BackupStore
{
    public const string Empty = "it has no backup. Name the store that `testbed backup create --to` has got";

    private const int AttemptsMax = 5;
    private const int ManifestsAtOnce = 4;

    private readonly Dictionary<string, long> _sizes;

    private BackupStore(BackupObjects objects, BackupCatalog? catalog, IReadOnlyList<StoreEntry> entries)
    {
        (Objects, Entries) = (objects, entries);
        _sizes = entries.ToDictionary(static it => it.Key, static it => it.SizeBytes, StringComparer.Ordinal);
        List<string> keys = [.. entries.Select(static it => it.Key)];
        Catalog = catalog
            ?? new(keys.FindAll(static it => BackupKeys.IsIn(it, BackupKeys.Manifests)), null, [], null);
        Manifests =
        [
            .. keys.Where(BackupKeys.IsFormerManifest).Concat(Catalog.Backups)
                .OrderBy(BackupKeys.IdOf, StringComparer.Ordinal),
        ];
    }

    public BackupObjects Objects { get; }

    /// <summary>If the store has no readable catalog, this one has all manifests that are there.</summary>
    public BackupCatalog Catalog { get; }

    public IReadOnlyList<StoreEntry> Entries { get; }

    /// <summary>The keys of the backups' manifests, the oldest first.</summary>
    public List<string> Manifests { get; }

    /// <summary>A run may replace the catalog meanwhile, and then delete what the former one lists.</summary>
    public static async EngineTask<BackupStore> Open(BackupObjects objects)
    {
        var newest = await objects.Newest(BackupKeys.Catalogs);
        for (var attempt = 1; ; attempt++)
        {
            var catalog = newest is { } entry && await objects.ReadText(entry) is { } lines
                ? BackupCatalog.TryParse(lines)
                    ?? throw objects.Failure("a later release has written it. Use that release's program")
                : null;
            var store = new BackupStore(objects, catalog, await objects.List(""));
            var read = newest;
            newest = await objects.Newest(BackupKeys.Catalogs);
            if (newest == read || attempt == AttemptsMax)
            {
                return store;
            }
        }
    }

    /// <summary>Returns 0 if the object is missing.</summary>
    public long SizeOf(string key) => _sizes.GetValueOrDefault(key);

    /// <summary>Returns null if the manifest is missing or damaged.</summary>
    public async EngineTask<BackupManifest?> TryManifest(string key) =>
        await Objects.ReadText(new(key, SizeOf(key))) is { } lines
            ? BackupManifestText.TryParse(lines)
            : null;

    /// <summary>Hands each manifest over, or null for one that is missing or damaged.</summary>
    public EngineTask ReadEach(IEnumerable<string> keys, Action<string, BackupManifest?> use) =>
        Overlapped.Run(keys, ManifestsAtOnce, TryManifest, (key, manifest) =>
        {
            use(key, manifest);
            return default;
        });

    public async EngineTask<BackupList> List()
    {
        var list = new BackupList([], []);
        var damaged = new HashSet<string>(Catalog.Damaged, StringComparer.Ordinal);
        await ReadEach(Manifests, (key, manifest) =>
        {
            if (manifest is null)
            {
                list.Unreadable.Add(key);
                return;
            }
            var isDamaged = manifest.Ranges.Any(it => SizeOf(it.Key) < it.End || damaged.Contains(it.Key));
            list.Backups.Add(ListedBackup.Of(key, manifest) with { IsDamaged = isDamaged });
        });
        return list;
    }

    /// <param name="id">Null for the newest backup.</param>
    public string KeyOf(string? id) => Manifests.FindLast(it => id is null || BackupKeys.IdOf(it) == id)
        ?? throw Objects.Failure(id is null ? Empty : $"it has no backup {id}. See testbed backup list");

    /// <inheritdoc cref="KeyOf"/>
    public async EngineTask<BackupManifest> Manifest(string? id) => await TryManifest(KeyOf(id))
        ?? throw Objects.Failure($"{KeyOf(id)} is missing or damaged. Choose another backup with --backup");

    /// <summary>
    /// Returns the backup to restore. The newest one may have only some topics, or be that of a cluster which
    /// has lost its volumes, so it is the default only in a store with one series.
    /// </summary>
    public async EngineTask<BackupManifest> ManifestToRestore(string? id)
    {
        if (id is null && BackupRetention.SeriesOf((await List()).Backups) is [_, _, ..] series)
        {
            var newest = series.Select(static it => $"{it[0].Id} ({it[0].Summary}, {it[0].State})");
            throw Objects.Failure(
                "its backups have different choices of topics, or the cluster was founded anew between them. "
                    + $"Name one with --backup. The newest of each kind: {string.Join(", ", newest)}");
        }
        return await Manifest(id);
    }

    public async EngineTask<byte[]> Metadata(BackupManifest manifest) =>
        await Objects.Read([manifest.Metadata]) is [{ IsEmpty: false } bytes]
            ? bytes.ToArray()
            : throw Objects.Failure(
                $"{manifest.Metadata.Key} is missing or damaged. Choose another backup with --backup");
}
