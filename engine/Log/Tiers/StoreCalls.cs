using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>The operations on an object store that take several requests.</summary>
internal static class StoreCalls
{
    private const int DeletionsAtOnce = 16;

    /// <summary>Joins all pages of a listing. Only with retries does it ask for a page again.</summary>
    public static async EngineTask<StoreListing> ListAll(
        this IObjectStore store, StoreEntryKind kind, string folder, StoreRetries? retries = null)
    {
        var entries = new List<StoreEntry>();
        string? page = null;
        do
        {
            var listing = retries is null
                ? await store.List(kind, folder, page)
                : await retries.Send(() => store.List(kind, folder, page), static it => it.Result);
            if (!listing.Result.IsOk)
            {
                return listing;
            }
            entries.AddRange(listing.Entries);
            page = listing.NextPage;
        }
        while (page is not null);
        return new StoreListing(StoreResult.Ok, entries);
    }

    /// <summary>Deletes objects and aborts uploads. Stops at the first failure, and returns it.</summary>
    public static async EngineTask<StoreResult> RemoveAll(
        this IObjectStore store, IReadOnlyList<StoreEntry> entries)
    {
        var result = StoreResult.Ok;
        for (var first = 0; first < entries.Count && result.IsOk; first += DeletionsAtOnce)
        {
            var running = entries.Skip(first).Take(DeletionsAtOnce).Select(store.Remove).ToList();
            foreach (var removal in running)
            {
                var removed = await removal;
                result = removed.Status == StoreStatus.Failed ? removed : result;
            }
        }
        return result;
    }

    public static EngineOp<StoreResult> Remove(this IObjectStore store, StoreEntry entry) =>
        entry.UploadId is { } id ? store.AbortUpload(new(entry.Key, id)) : store.Delete(entry.Key);
}
