using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Controller;
using Testbed.Node.Metadata;
using Testbed.Node.Settings;

namespace Testbed.Node.Tiers;

/// <summary>The state that the tiered partitions of a broker share.</summary>
internal sealed class TierContext
{
    private readonly TransferRate _copies;
    private StoreGuard? _guard;

    public TierContext(IShard shard, IObjectStore store, ClusterMetadata metadata, Func<SettingValues> values)
    {
        (Shard, Metadata, Values) = (shard, metadata, values);
        Store = new WatchedStore(shard, store);
        Roster = new StoreRoster(this);
        Disks = new CopiedDisks(this);
        Writer = new LedgerWriter(this);
        _copies = new TransferRate(shard, () => values().Get(Setting.Tier.CopyMaxBytesPerSecond));
        var fetches = new TransferRate(shard, () => values().Get(Setting.Tier.FetchMaxBytesPerSecond));
        Cache = new RemoteCache(shard, Store, fetches, TierCacheSize.Of(shard, values()));
    }

    public IShard Shard { get; }

    public ClusterMetadata Metadata { get; }

    public MetadataImage Image => Metadata.Image;

    /// <summary>Returns the broker's settings in force.</summary>
    public Func<SettingValues> Values { get; }

    public WatchedStore Store { get; }

    public RemoteCache Cache { get; }

    public StoreRoster Roster { get; }

    public CopiedDisks Disks { get; }

    public StoreLedger Ledger => new(Image);

    public LedgerWriter Writer { get; }

    /// <summary>Null if no topic was ever tiered.</summary>
    public StoreGuard? Guard
    {
        get
        {
            if (_guard is not { IsCurrent: true } && TieredTopics.ClusterFolder(Image) is { } folder)
            {
                _guard = new StoreGuard(this, folder);
            }
            return _guard;
        }
    }

    public required Func<IEnumerable<LogDirectory>> Directories { get; init; }

    public required NodeId Self { get; init; }

    /// <summary>Tells whether the node hears from a controller, so that its metadata is recent.</summary>
    public required Func<bool> HasController { get; init; }

    public bool IsStopped { get; set; }

    public RemoteLog LogOf(string cluster, string folderName, int partition)
    {
        var topics = TieredTopics.TopicsFolder(cluster);
        return new(Shard, Store, new TierKeys($"{topics}{folderName}/{partition}/"), Cache, _copies);
    }
}
