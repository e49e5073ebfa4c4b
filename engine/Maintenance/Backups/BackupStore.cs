using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Maintenance.Queries;

namespace Testbed.Maintenance.Backups;

/// <summary>The backups of one cluster in an object store. Each failure is a MaintenanceException.</summary>
/// <remarks>A backup exists once its manifest does, which is written last.</remarks>
internal sealed class BackupStore(IShard shard, IObjectStore store)
{
    public const string Empty = "it has no backup. Name the store that `testbed backup create --to` has got";

    private const string Manifests = "backups/";
    private const string Unfinished = "unfinished/";
    private const string Suffix = ".manifest";

    private readonly StoreRetries _retries = new(shard, static () => true);

    /// <summary>Returns each backup, the oldest first. A damaged one has no manifest.</summary>
    public async EngineTask<List<(string Id, BackupManifest? Manifest)>> All()
    {
        var all = new List<(string, BackupManifest?)>();
        foreach (var entry in await Entries(Manifests))
        {
            all.Add((IdOf(entry), await TryManifest(entry)));
        }
        return all;
    }

    /// <param name="id">Null for the newest backup.</param>
    public async EngineTask<BackupManifest> Manifest(string? id)
    {
        var entries = (await Entries(Manifests)).FindAll(it => id is null || IdOf(it) == id);
        return entries is [.., var last]
            ? await TryManifest(last)
                ?? throw Failure($"{last.Key} is damaged, or of a later release. Choose another backup")
            : throw Failure(id is null ? Empty : $"it has no backup {id}. See testbed backup list");
    }

    /// <summary>Returns the list from which a new backup goes on; null if there is none.</summary>
    public async EngineTask<BackupManifest?> Basis()
    {
        var complete = (await Entries(Manifests)).TakeLast(1);
        BackupManifest? newest = null;
        foreach (var entry in complete.Concat(await Entries(Unfinished)))
        {
            newest = await TryManifest(entry) is { } it && !(newest?.TimeMs >= it.TimeMs) ? it : newest;
        }
        return newest;
    }

    public EngineTask SaveProgress(BackupManifest progress) =>
        Put($"{Unfinished}latest{Suffix}", progress.Write());

    public async EngineTask Complete(BackupManifest manifest)
    {
        await Put($"{Manifests}{manifest.Id}{Suffix}", manifest.Write());
        Require(await store.RemoveAll(await Entries(Unfinished)), Unfinished);
    }

    /// <summary>Returns the keys and sizes of the objects with records.</summary>
    public async EngineTask<HashSet<StoreEntry>> Pieces() => [.. await List("topics/")];

    /// <summary>Deletes the older backups, with the objects that only they have. Returns their ids.</summary>
    public async EngineTask<List<string>> KeepNewest(int count)
    {
        var (entries, kept) = (await Entries(Manifests), new HashSet<string>(StringComparer.Ordinal));
        foreach (var entry in entries.TakeLast(count))
        {
            kept.UnionWith((await Manifest(IdOf(entry))).Objects.Select(static it => it.Key));
        }
        foreach (var entry in entries.SkipLast(count))
        {
            // The manifest goes first, so that no listed backup lacks an object.
            var objects = (await TryManifest(entry))?.Objects ?? [];
            Require(await _retries.Send(() => store.Delete(entry.Key)), entry.Key);
            var own = objects.Where(it => !kept.Contains(it.Key)).Select(static it => new StoreEntry(it.Key));
            Require(await store.RemoveAll([.. own]), entry.Key);
        }
        return [.. entries.SkipLast(count).Select(IdOf)];
    }

    public async EngineTask Put(string key, ReadOnlyMemory<byte> content) =>
        Require(await _retries.Send(() => store.Put(key, content)), key);

    /// <summary>Returns an object whose checksum is right.</summary>
    public async EngineTask<byte[]> Read(BackupObject wanted) => await TryRead(wanted)
        ?? throw Failure($"{wanted.Key} is missing or damaged. Choose another backup");

    /// <summary>Returns null if the object is missing or damaged.</summary>
    public async EngineTask<byte[]?> TryRead(BackupObject wanted) =>
        await Read(wanted.Key, wanted.SizeBytes) is { } bytes && Crc32C.Of(bytes) == wanted.Crc
            ? bytes
            : null;

    private static string IdOf(StoreEntry entry) => entry.Key[Manifests.Length..^Suffix.Length];

    private async EngineTask<BackupManifest?> TryManifest(StoreEntry entry) =>
        await Read(entry.Key, (int)entry.SizeBytes) is { } bytes ? BackupManifest.TryParse(bytes) : null;

    private async EngineTask<byte[]?> Read(string key, int sizeBytes)
    {
        var bytes = new byte[int.Max(1, sizeBytes)];
        var result = await _retries.Send(() => store.Read(key, 0, bytes));
        Require(result, key);
        return result.IsOk && result.Count == sizeBytes ? bytes : null;
    }

    private async EngineTask<List<StoreEntry>> Entries(string folder) =>
        [.. (await List(folder)).Where(static it => it.Key.EndsWith(Suffix, StringComparison.Ordinal))];

    private async EngineTask<IReadOnlyList<StoreEntry>> List(string folder)
    {
        var listing = await store.ListAll(StoreEntryKind.Objects, folder);
        Require(listing.Result, folder);
        return listing.Entries;
    }

    private void Require(StoreResult result, string key)
    {
        if (result.Status == StoreStatus.Failed)
        {
            throw Failure($"{result.Problem} (at {key})");
        }
    }

    private MaintenanceException Failure(string words) =>
        new(StopCause.StoreFailed, $"{store.Name}: {words}");
}
