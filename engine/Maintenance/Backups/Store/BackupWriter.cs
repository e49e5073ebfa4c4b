using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;

namespace Testbed.Maintenance.Backups;

/// <summary>Makes the changes of one run to a store of backups.</summary>
/// <remarks>
/// <para>
/// A job can be paused at any point, lose its lease, and send its next request hours later. That request may
/// delete an object which a later backup has reused, or add a backup whose objects a later run has deleted.
/// Folders and many S3 servers have no conditional writes that could refuse it. Three rules make it harmless:
/// </para>
/// <list type="number">
/// <item>Each key begins with the run that writes it, and except for the lease is written only once.</item>
/// <item>
/// The catalog with the highest key says which backups exist. A run reads it after taking the lease, and
/// reuses only the objects of these backups.
/// </item>
/// <item>
/// A run <i>commits</i> by writing a catalog, and then seeing that it still has the lease. Only after that
/// does it report a backup, or delete what this catalog does not need.
/// </item>
/// </list>
/// <para>
/// Each later run starts from a committed catalog or from a successor. An object that such a catalog does not
/// need is therefore never needed again, however late its deletion arrives. A late catalog has a lower key
/// than those of the later run, so it counts for nothing once that run has committed.
/// </para>
/// </remarks>
internal sealed class BackupWriter(BackupStore store, BackupLease lease)
{
    private BackupCatalog _catalog = store.Catalog with
    {
        FirstRun = store.Catalog.FirstRun ?? lease.Run,
    };

    private string? _committedKey;
    private bool _isGuarded = store.SizeOf(BackupKeys.Guard) > 0;
    private long _keyCount;

    /// <summary>The store as this run has found it.</summary>
    public BackupStore Store => store;

    /// <summary>The objects that are known to be damaged. The next commit stores their keys.</summary>
    public SortedSet<string> Damaged { get; } =
        new(store.Catalog.Damaged.Where(it => store.SizeOf(it) > 0), StringComparer.Ordinal);

    public string NewKey(string folder) => $"{folder}{lease.Run}-{++_keyCount:D8}";

    /// <param name="manifest">The text of a manifest whose objects are all in the store.</param>
    public async EngineTask SaveProgress(byte[] manifest)
    {
        var key = NewKey(BackupKeys.Progress);
        await store.Objects.Put(key, manifest);
        await Commit(_catalog with { Unfinished = key });
    }

    /// <summary>Adds a backup whose objects are all in the store. Returns the key of its manifest.</summary>
    public async EngineTask<string> Add(BackupManifest manifest)
    {
        var key = $"{NewKey(BackupKeys.Manifests)}-{manifest.Id}";
        await store.Objects.Put(key, BackupManifestText.Write(manifest));
        await Commit(_catalog with { Backups = [.. _catalog.Backups, key], Unfinished = null });
        return key;
    }

    /// <summary>Removes the backups with these manifests. Their objects stay until the sweep.</summary>
    public async EngineTask Remove(IReadOnlyList<string> keys)
    {
        await Commit(_catalog with { Backups = [.. _catalog.Backups.Except(keys)] });
        await store.Objects.Delete(
            keys.Where(BackupKeys.IsFormerManifest).Select(static it => new StoreEntry(it)));
    }

    /// <summary>Deletes the objects that no backup needs.</summary>
    /// <param name="takesFormer">True to delete those of release 7 too.</param>
    /// <param name="known">The backups whose manifests the run has read already.</param>
    public async EngineTask Sweep(bool takesFormer, IReadOnlyList<ListedBackup> known)
    {
        Invariant.Assert(_committedKey is not null);
        var garbage = new BackupGarbage(lease.Run, takesFormer);
        garbage.Mark(lease.Key);
        garbage.Mark(_committedKey!);
        var present = await BackupStore.Open(store.Objects);
        List<string> unread = [.. present.Manifests.Where(BackupKeys.IsFormerManifest), .. _catalog.Backups];
        foreach (var backup in known)
        {
            if (unread.Remove(backup.Key))
            {
                backup.Objects.Append(backup.Key).ToList().ForEach(garbage.Mark);
            }
        }
        await present.ReadEach(
            _catalog.Unfinished is { } progress ? unread.Append(progress) : unread, garbage.Mark);
        await store.Objects.Delete(
            present.Entries.Concat(await store.Objects.Uploads()).Where(it => garbage.Has(it.Key)));
    }

    private async EngineTask Commit(BackupCatalog next)
    {
        if (!_isGuarded)
        {
            await store.Objects.Put(BackupKeys.Guard, "A later release uses this store.\n"u8.ToArray());
            _isGuarded = true;
        }
        var key = NewKey(BackupKeys.Catalogs);
        (_catalog, _committedKey) = (next with { Damaged = [.. Damaged] }, null);
        await store.Objects.Put(key, _catalog.Write());
        if (!await lease.IsHeld())
        {
            throw new MaintenanceException(StopCause.Busy, "another run has taken the store over");
        }
        _committedKey = key;
    }
}
