using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Models.Histories;
using Testbed.Node.Controller;
using Testbed.Node.Replication;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks tiered storage by the contents of the simulated store. The newest manifest is the one that a new
/// leader would take, so it must be complete at every moment, whichever leader has written it.
/// </summary>
internal sealed class TierOracles : IOracle
{
    public const string Readable = "tier-readable";
    public const string Retained = "tier-retained";
    public const string Tidy = "tier-tidy";

    private const int FolderDepth = 4;    // cluster, "topics", topic, partition

    private readonly World _world;
    private readonly SimBucket _bucket;
    private readonly LogAudit _audit;
    private readonly Func<MetadataImage> _newest;
    private readonly Dictionary<string, StoredTier> _tiers = [];
    private readonly Dictionary<string, (Uuid Topic, TopicPartition Name)> _owners = [];
    private readonly Dictionary<(NodeId, string FolderName, int), ManifestServed> _served = [];
    private readonly HashSet<string> _begun = [];    // the keys of all writes
    private readonly List<string> _used = [];    // the folders with a confirmed manifest, until their end

    private TierOracles(World world, LogAudit audit, Func<MetadataImage> newest) =>
        (_world, _bucket, _audit, _newest) = (world, world.Store.Bucket, audit, newest);

    /// <summary>Called when a leader deletes the records of a partition below an offset.</summary>
    public Action<TopicPartition, Offset>? Deleting { get; set; }

    /// <summary>When a leader last added a segment to its manifest.</summary>
    public Instant UploadedAt { get; private set; }

    AppendEvents IOracle.Reads => AppendEvents.None;

    private StoreIsGuarded Guard => field ??= new(_newest);

    public static TierOracles AddTo(World world, LogAudit audit, Func<MetadataImage> newest)
    {
        var oracles = new TierOracles(world, audit, newest);
        world.Store.Bucket.PageSize = (int)world.Stream("store-pages").Between(4, 100);
        world.Store.Bucket.Changed = oracles.OnChanged;
        world.Store.Sending = oracles.OnSending;
        world.Trace.AddOracle(oracles);
        world.Trace.AddOracle(oracles.Guard);
        return oracles;
    }

    /// <summary>Null unless the topic is tiered. A copy has its original's objects at first.</summary>
    public StoredTier? Find(MetadataImage image, Uuid topic, int index)
    {
        if (TieredTopics.FolderName(image, topic) is not { } name)
        {
            return null;
        }
        var own = In(TieredTopics.ClusterFolder(image)!, name, index);
        return own.NewestKey is not null ? own : new StoreLedger(image).Earlier
            .Select(place => In(place.Folder, name, index))
            .FirstOrDefault(static it => it.NewestKey is not null, own);
    }

    /// <summary>Returns the manifest that a leader serves in its present epoch, or null.</summary>
    public TierManifest? ManifestOf(NodeId node, MetadataImage image, Partition replica) =>
        replica.IsLeader && TieredTopics.FolderName(image, replica.TopicId) is { } name
        && _served.TryGetValue((node, name, replica.Name.Partition), out var last)
        && new StoreLedger(image) is var ledger
        && last.Leader == new TierStamp(replica.Epoch, 0, ledger.Generation)
        && last.HasConflict == ledger.HasConflict
            ? last.Manifest
            : null;

    /// <summary>Returns the log start offset for consumers; None if the replica cannot know it.</summary>
    public Offset StartOf(NodeId node, MetadataImage image, Partition replica)
    {
        var local = replica.Log.StartOffset;
        return local == Offset.Zero || TieredTopics.FolderName(image, replica.TopicId) is null ? local
            : ManifestOf(node, image, replica) is not { } manifest ? Offset.None
            : manifest.Segments.Select(it => Offset.Max(it.Base, manifest.Start)).Append(local).Min();
    }

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        switch (happened)
        {
            case ManifestServed served:
                OnServed(node, served);
                break;
            case ManifestConfirmed confirmed:
                OnUploaded(confirmed.Keys.Folder, confirmed.Partition, confirmed.Manifest.End);
                break;
            case UploadBegan began when _audit.Find(node, began.Partition) is { } leader
                && new UploadWaits(leader, _audit.ValuesOf(leader)) is { AreOff: false } waits:
                Check(Tidy, _world.Damage.ExcuseFor(began.Partition), node, waits.MayUpload(began.Base) ? null
                    : $"{began.Partition}: the segment at {began.Base} is uploaded before its lag has "
                        + "passed");
                break;
            case StartSentToLedger sent:
                JudgeStart(node, sent.Keys.Folder, sent.Partition, sent.Start);
                break;
            case StoreRequestSent { Verb: "put" or "begin" } sent:
                _begun.Add(sent.Key);
                break;
            case LogStartMoved moved when _audit.Find(node, moved.Partition) is { } replica
                && Find(_newest(), replica.Partition.TopicId, moved.Partition.Partition) is { } tier:
                CheckCovers(tier, moved.Partition, moved.StartOffset, node);
                break;
            case SegmentsAbandoned abandoned:
                world.Trace.Mark(node, "tier-segments-abandoned");
                var words = $"{abandoned.Partition}: after a clean election, the leader gives up the offsets "
                    + $"from {abandoned.From} to {abandoned.End}";
                Check(Readable, ExcuseFor(abandoned.Partition), node, words);
                break;
            default:
                break;
        }
    }

    /// <summary>Call after the newest metadata has changed.</summary>
    public void OnMetadata()
    {
        foreach (var folder in _used.FindAll(it => !IsLive(it)))
        {
            _audit.Starts.OnDiscarded(_owners[folder].Name);
            _used.Remove(folder);
        }
    }

    /// <inheritdoc cref="DueTierWork.Find"/>
    public string? Unfinished() => Guard.AwaitsDecision
        ? "the restored cluster has reported no conflict, or has taken no decision"
        : new DueTierWork(_world.Store, _audit, _newest(), this).Find();

    /// <summary>Takes the store of an undone time, if that has an upload or a leader of its own.</summary>
    public bool TryRestore(SimBucket undone, bool asCopy)
    {
        if (!_used.Exists(folder => IsAhead(new StoredTier(undone, new TierKeys(folder)))))
        {
            return false;
        }
        var keys = _bucket.Keys.ToHashSet();
        var folders = _bucket.Keys.Concat(undone.Keys).Select(FolderOf).OfType<string>().Distinct().ToList();
        _bucket.ReplaceWith(undone);
        Guard.OnRestored(asCopy);
        foreach (var folder in folders)
        {
            // The undone deletions cost only the records that the backup lacks.
            var lostEnd = Of(folder).OnRestored(keys);
            if (IsLive(folder) && _owners[folder].Name is var name)
            {
                Allow(name, Offset.Min(lostEnd, _audit.Starts.LocalMax(name)));
            }
        }
        return true;
    }

    /// <summary>Work that was on its way during the backup does not count.</summary>
    private bool IsAhead(StoredTier undone)
    {
        undone.OnManifestsChanged();
        var (topic, name) = _owners[undone.Keys.Folder];
        return undone.Stamp.Epoch > _newest().Topic(topic)!.Partitions[name.Partition].LeaderEpoch
            || undone.Newest.Segments.Any(it => !_begun.Contains(undone.Keys.Batches(it.Id, it.Base)));
    }

    private static string? FolderOf(string key) => key.Split('/') is { Length: > FolderDepth } parts
        ? string.Join('/', parts.Take(FolderDepth)) + "/"
        : null;

    private static string NameOf(string folder) => folder.Split('/')[FolderDepth - 2];

    private StoredTier In(string cluster, string name, int index) =>
        Of($"{TieredTopics.TopicsFolder(cluster)}{name}/{index}/");

    private StoredTier Of(string folder) =>
        _tiers.GetValueOrDefault(folder) ?? (_tiers[folder] = new(_bucket, new TierKeys(folder)));

    /// <summary>Judges a manifest's start offset when it is sent, because it may arrive late.</summary>
    private void OnSending(NodeId node, string key, byte[] content)
    {
        if (!TierKeys.IsManifest(key))
        {
            return;
        }
        var (manifest, topic) = ManifestText.Parse(content)!.Value;
        var index = int.Parse(key.Split('/')[FolderDepth - 1], CultureInfo.InvariantCulture);
        var name = new TopicPartition(topic.Name, index);
        _owners[FolderOf(key)!] = (topic.Id, name);
        JudgeStart(node, FolderOf(key)!, name, manifest.Start);
    }

    private void JudgeStart(NodeId node, string folder, TopicPartition name, Offset start)
    {
        var allowed = _audit.Starts.AllowedFor(name);
        if (start > allowed && _audit.Covers(name.Topic) && _audit.Find(node, name) is { } leader)
        {
            var kept = RemoteRetention.FirstKept(leader, Of(folder), allowed, start);
            Check(Retained, ExcuseFor(name), node, kept is null ? null
                : $"{name}: the log starts at {start}, but retention keeps offset {kept}");
        }
        Allow(name, start);
    }

    private void Allow(TopicPartition name, Offset start)
    {
        _audit.Starts.Allow(name, start);
        Deleting?.Invoke(name, start);
    }

    /// <summary>A new leader may rely on a manifest whose writer has not lived to confirm it.</summary>
    private void OnServed(NodeId node, in ManifestServed served)
    {
        var (folder, end) = (served.Keys.Folder, served.Manifest.End);
        var key = (node, NameOf(folder), served.Partition.Partition);
        UploadedAt = _served.GetValueOrDefault(key).Manifest?.End < end ? _world.Now : UploadedAt;
        _served[key] = served;
        if (Of(folder) is { IsUndone: false, NewestKey: not null } tier)
        {
            OnUploaded(folder, served.Partition, Offset.Min(end, tier.Newest.End));
        }
    }

    /// <summary>A leader that lags with its metadata may still use a discarded folder.</summary>
    private void OnUploaded(string folder, TopicPartition name, Offset end)
    {
        if (!IsLive(folder))
        {
            _audit.Starts.Allow(name, end);
            return;
        }
        _audit.Starts.OnUploaded(name, end);
        if (!_used.Contains(folder))
        {
            _used.Add(folder);
        }
    }

    private bool IsLive(string folder) => _owners.TryGetValue(folder, out var owner)
        && TieredTopics.FolderName(_newest(), owner.Topic) == NameOf(folder);

    private void OnChanged(string key)
    {
        if (FolderOf(key) is not { } folder)
        {
            return;
        }
        var tier = Of(folder);
        var before = tier.Newest;
        if (TierKeys.IsManifest(key))
        {
            tier.OnManifestsChanged();
        }
        if (!IsLive(folder) || tier.IsUndone
            || (ReferenceEquals(before, tier.Newest) && _bucket.Objects.ContainsKey(key)))
        {
            return;
        }
        var owner = _owners[folder];
        var start = new StoreLedger(_newest()).StartFor(
            StoreLedger.StartKey(NameOf(folder), owner.Name.Partition),
            tier.Stamp.Generation,
            tier.Stamp.Epoch);
        var missing = tier.ListedKeys(start).FirstOrDefault(it => !_bucket.Objects.ContainsKey(it));
        Check(Readable, _world.Damage.ExcuseForMetadata, NodeId.None, missing is null ? null
            : $"{tier.NewestKey} lists {missing}, which the store lacks");
        foreach (var node in ReferenceEquals(before, tier.Newest) ? [] : _world.Nodes)
        {
            if (_audit.Find(node.Id, owner.Name) is { } replica && replica.Partition.TopicId == owner.Topic)
            {
                CheckCovers(tier, owner.Name, replica.Log.StartOffset, node.Id);
            }
        }
    }

    /// <summary>Checks that the store has all retained records that a replica lacks.</summary>
    private void CheckCovers(StoredTier tier, TopicPartition name, Offset localStart, NodeId node)
    {
        var covered = Offset.Max(tier.Newest.Start, _audit.Starts.AllowedFor(name));
        foreach (var segment in tier.Newest.Segments)
        {
            covered = segment.Base <= covered ? Offset.Max(covered, segment.End) : covered;
        }
        Check(Readable, ExcuseFor(name), node, covered >= localStart || !_audit.Covers(name.Topic) ? null
            : $"{name}: the local log starts at {localStart}, and the store lacks offset {covered}");
    }

    private Excuse ExcuseFor(TopicPartition name) =>
        _world.Damage.ExcuseFor(name).Or(Excuse.Setting.If(_audit.WasUnclean(name)));

    private void Check(string promise, Excuse excuse, NodeId node, string? problem)
    {
        if (_world.Promises.Judges(promise, excuse) && problem is not null)
        {
            _world.Fail(new BrokenPromise(promise, problem), node);
        }
    }
}
