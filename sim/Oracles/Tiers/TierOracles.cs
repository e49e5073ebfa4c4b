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
    private readonly Dictionary<(NodeId, string), ManifestConfirmed> _confirmed = [];
    private readonly List<string> _used = [];    // the folders with a confirmed manifest, until their end

    private TierOracles(World world, LogAudit audit, Func<MetadataImage> newest) =>
        (_world, _bucket, _audit, _newest) = (world, world.Store.Bucket, audit, newest);

    /// <summary>Called when a leader deletes the records of a partition below an offset.</summary>
    public Action<TopicPartition, Offset>? Deleting { get; set; }

    /// <summary>When a leader last added a segment to its manifest.</summary>
    public Instant UploadedAt { get; private set; }

    AppendEvents IOracle.Reads => AppendEvents.None;

    public static TierOracles AddTo(World world, LogAudit audit, Func<MetadataImage> newest)
    {
        var oracles = new TierOracles(world, audit, newest);
        world.Store.Bucket.PageSize = (int)world.Stream("store-pages").Between(4, 100);
        world.Store.Bucket.Changed = oracles.OnChanged;
        world.Store.Sending = oracles.OnSending;
        world.Trace.AddOracle(oracles);
        return oracles;
    }

    /// <summary>Returns null unless the topic is tiered in this image.</summary>
    public StoredTier? Find(MetadataImage image, Uuid topic, int index) =>
        TieredTopics.FolderName(image, topic) is { } name
            ? Of($"{TieredTopics.TopicsFolder(TieredTopics.ClusterFolder(image)!)}{name}/{index}/")
            : null;

    /// <summary>Returns the manifest that a leader has confirmed in its present epoch, or null.</summary>
    public TierManifest? ManifestOf(NodeId node, MetadataImage image, Partition replica) =>
        replica.IsLeader && Find(image, replica.TopicId, replica.Name.Partition) is { } tier
        && _confirmed.TryGetValue((node, tier.Keys.Folder), out var last) && last.Stamp.Epoch == replica.Epoch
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
            case ManifestConfirmed confirmed:
                var before = _confirmed.GetValueOrDefault((node, confirmed.Keys.Folder)).Manifest;
                UploadedAt = before?.End < confirmed.Manifest.End ? time : UploadedAt;
                _confirmed[(node, confirmed.Keys.Folder)] = confirmed;
                OnConfirmed(confirmed);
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

    /// <summary>Names an upload or a deletion that is still due. Call after the faults have ended.</summary>
    public string? Unfinished()
    {
        var owned = new HashSet<string>();
        foreach (var topic in _newest().Topics)
        {
            foreach (var partition in topic.Partitions)
            {
                if (Find(_newest(), topic.Id, partition.Index) is not { } tier)
                {
                    continue;
                }
                var leader = _audit.Find(partition.Leader, new(topic.Name, partition.Index));
                if (DueUpload(tier, leader) is { } due)
                {
                    return due;
                }
                owned.UnionWith(tier.ListedKeys);
                owned.UnionWith([tier.NewestKey!, tier.Keys.Claim(partition.LeaderEpoch)]);
            }
        }
        var stray = _bucket.Keys.FirstOrDefault(key => FolderOf(key) is not null && !owned.Contains(key));
        return (stray ?? _bucket.UploadKeys.FirstOrDefault()) is { } left ? $"{left} has no owner"
            : _world.Store.PendingCount > 0 ? "the store never rests"
            : null;
    }

    private static string? DueUpload(StoredTier tier, AuditedReplica? leader)
    {
        if (leader is null || tier.NewestKey is null)
        {
            return $"{tier.Keys.Folder} has no leader or no manifest";
        }
        var (end, log) = (tier.Newest.End, leader.Log);
        var closed = leader.Segments().SkipLast(1).Where(it => it.End <= leader.Partition.LastStableOffset);
        if (closed.FirstOrDefault(it => it.SizeBytes > 0 && it.End > end) is { } waiting)
        {
            return $"{log.Partition}: the segment at {waiting.Base} is not uploaded";
        }
        var rest = leader.Segments().Skip(1).ToList();
        return rest is [var second, ..] && second.Base <= end && log.Settings.LocalRetentionBytes >= 0
            && rest.Sum(static it => it.SizeBytes) >= log.Settings.LocalRetentionBytes
            ? $"{log.Partition}: the uploaded records below {second.Base} stay on the leader's disk"
            : null;
    }

    private static string? FolderOf(string key) => key.Split('/') is { Length: > FolderDepth } parts
        ? string.Join('/', parts.Take(FolderDepth)) + "/"
        : null;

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
        var allowed = _audit.Starts.AllowedFor(name);
        if (manifest.Start > allowed && _audit.Covers(name.Topic) && _audit.Find(node, name) is { } leader)
        {
            var kept = RemoteRetention.FirstKept(leader, Of(FolderOf(key)!), allowed, manifest.Start);
            Check(Retained, ExcuseFor(name), node, kept is null ? null
                : $"{name}: the log starts at {manifest.Start}, but retention keeps offset {kept}");
        }
        _audit.Starts.Allow(name, manifest.Start);
        Deleting?.Invoke(name, manifest.Start);
    }

    /// <summary>A leader that lags with its metadata may still use a discarded folder.</summary>
    private void OnConfirmed(in ManifestConfirmed confirmed)
    {
        var (folder, end) = (confirmed.Keys.Folder, confirmed.Manifest.End);
        if (!IsLive(folder))
        {
            _audit.Starts.Allow(confirmed.Partition, end);
            return;
        }
        _audit.Starts.OnUploaded(confirmed.Partition, end);
        if (!_used.Contains(folder))
        {
            _used.Add(folder);
        }
    }

    private bool IsLive(string folder) => _owners.TryGetValue(folder, out var owner)
        && Find(_newest(), owner.Topic, owner.Name.Partition)?.Keys.Folder == folder;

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
        if (!IsLive(folder) || (ReferenceEquals(before, tier.Newest) && _bucket.Objects.ContainsKey(key)))
        {
            return;
        }
        var owner = _owners[folder];
        var missing = tier.ListedKeys.FirstOrDefault(it => !_bucket.Objects.ContainsKey(it));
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
