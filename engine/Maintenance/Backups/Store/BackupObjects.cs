using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Maintenance.Queries;

namespace Testbed.Maintenance.Backups;

/// <summary>
/// Sends requests to a store of backups, and repeats them after transient failures and wrong bytes. Each
/// lasting failure is a MaintenanceException.
/// </summary>
internal sealed class BackupObjects(IShard shard, IObjectStore store)
{
    private const int ReadsMax = 3;
    private const int DeletionsAtOnce = 16;

    private readonly StoreRetries _retries = new(shard, static () => true);

    public IShard Shard => shard;

    /// <summary>Messages for the operator about requests that have not ended the command.</summary>
    public SortedSet<string> Notices { get; } = new(StringComparer.Ordinal);

    /// <summary>Returns the objects in the ordinal order of their keys.</summary>
    public async EngineTask<IReadOnlyList<StoreEntry>> List(string folder)
    {
        var listing = await List(StoreEntryKind.Objects, folder);
        Require(listing.Result, folder);
        return listing.Entries;
    }

    /// <summary>Returns the object of the latest run in a folder, or null.</summary>
    public async EngineTask<StoreEntry?> Newest(string folder) =>
        (await List(folder)).Where(it => BackupKeys.IsIn(it.Key, folder)).ToList() is [.., var last]
            ? last
            : null;

    /// <summary>
    /// Returns the rests of interrupted writes. Only a folder has any, and a bucket may refuse to tell.
    /// </summary>
    public async EngineTask<IReadOnlyList<StoreEntry>> Uploads() =>
        (await List(StoreEntryKind.Uploads, "")).Entries;

    public async EngineTask Put(string key, ReadOnlyMemory<byte> content) =>
        Require(await _retries.Send(() => store.Put(key, content)), key);

    public EngineTask Delete(IEnumerable<StoreEntry> entries) =>
        Overlapped.Run(entries, DeletionsAtOnce, async it => Require(await Remove(it), it.Key));

    /// <summary>Returns fewer bytes if the object is shorter, and none if it is missing.</summary>
    public async EngineTask<ReadOnlyMemory<byte>> Read(string key, int sizeBytes)
    {
        var (result, bytes) = await Read(key, 0, sizeBytes);
        Require(result, key);
        return bytes;
    }

    /// <summary>Returns the words of a <see cref="BackupText"/>; null if it is missing or damaged.</summary>
    public async EngineTask<IEnumerable<string[]>?> ReadText(StoreEntry entry)
    {
        IEnumerable<string[]>? lines = null;
        for (var count = 0; count < ReadsMax && lines is null; count++)
        {
            lines = BackupText.TryRead((await Read(entry.Key, (int)entry.SizeBytes)).Span);
        }
        return lines;
    }

    /// <summary>Reads ranges of one object with one request. A damaged range has no bytes.</summary>
    public async EngineTask<ReadOnlyMemory<byte>[]> Read(IReadOnlyList<StoredRange> ranges)
    {
        var (key, start) = (ranges[0].Key, ranges.Min(static it => it.Position));
        var parts = new ReadOnlyMemory<byte>[ranges.Count];
        for (var count = 0; count < ReadsMax && parts.Any(static it => it.IsEmpty); count++)
        {
            var (result, bytes) = await Read(key, start, ranges.Max(static it => it.End) - start);
            if (result is { Status: StoreStatus.Failed, IsTransient: false })
            {
                // If the store still answers, only this object is unreadable, such as an archived one.
                await List(BackupKeys.Leases);
                Notices.Add($"{store.Name}: an object cannot be read: {result.Problem}");
                break;
            }
            Require(result, key);
            foreach (var (index, range) in ranges.Index().Where(it => it.Item.End - start <= bytes.Length))
            {
                var part = bytes.Slice(range.Position - start, range.SizeBytes);
                parts[index] = Crc32C.Of(part.Span) == range.Crc ? part : parts[index];
            }
        }
        return parts;
    }

    public MaintenanceException Failure(string words) =>
        new(StopCause.StoreFailed, $"{store.Name}: {words}");

    private async EngineTask<(StoreResult, ReadOnlyMemory<byte>)> Read(
        string key, int position, int sizeBytes)
    {
        var bytes = new byte[int.Max(1, sizeBytes)];
        var result = await _retries.Send(() => store.Read(key, position, bytes));
        return (result, bytes.AsMemory(0, result.IsOk ? result.Count : 0));
    }

    private EngineTask<StoreResult> Remove(StoreEntry entry) => _retries.Send(() => store.Remove(entry));

    private EngineTask<StoreListing> List(StoreEntryKind kind, string folder) =>
        store.ListAll(kind, folder, _retries);

    private void Require(StoreResult result, string key)
    {
        if (result.Status == StoreStatus.Failed)
        {
            throw Failure(key == "" ? result.Problem! : $"{result.Problem} (at {key})");
        }
        if (result.Notice is { } notice)
        {
            Notices.Add($"{store.Name} {notice}");
        }
    }
}
