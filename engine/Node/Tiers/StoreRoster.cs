using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Controller;
using Testbed.Node.Replication;

namespace Testbed.Node.Tiers;

/// <summary>
/// Finds out which brokers use the same store. Each broker writes an empty object, and lists those of the
/// others. Without that check, brokers whose file:// URLs name a folder of their own machines would lose
/// sight of records at each election.
/// </summary>
internal sealed class StoreRoster(TierContext context)
{
    private readonly SortedSet<string> _keys = new(StringComparer.Ordinal);
    private bool _isEntered;
    private bool _isChecking;

    private string? Folder => TieredTopics.ClusterFolder(context.Image) is { } it ? $"{it}brokers/" : null;

    /// <summary>Returns a possible next leader that has not written to this store, or null.</summary>
    public int? StrangerAmong(Assignment assignment) => assignment.Replicas
        .Where(it => assignment.Isr.Contains(it) || context.Image.Broker(new(it)) is { IsActive: true })
        .Select(static it => (int?)it)
        .FirstOrDefault(it => it != context.Self.Value && !_keys.Contains($"{Folder}{it}"));

    /// <summary>Also probes the store, so that an idle broker notices its failure and its recovery.</summary>
    public async EngineTask Check()
    {
        if (_isChecking)
        {
            return;
        }
        _isChecking = true;
        var (store, folder) = (context.Store, Folder);
        if (folder is null)
        {
            await store.List(StoreEntryKind.Folders, "", null);
        }
        else
        {
            await Enter($"{folder}{context.Self}");
            var listing = await store.ListAll(StoreEntryKind.Objects, folder);
            _keys.UnionWith(listing.Entries.Select(static entry => entry.Key));
        }
        _isChecking = false;
    }

    /// <summary>A failure of the store lasts until a request of the same kind has succeeded.</summary>
    private async EngineTask Enter(string key)
    {
        if (!_isEntered || context.Store.Failure is not null)
        {
            _isEntered |= (await context.Store.Put(key, default)).IsOk;
        }
        if (context.Store.Failure is not null)
        {
            await context.Store.Read(key, 0, new byte[1]);
            await context.Store.Delete($"{key}.probe");
        }
    }
}
