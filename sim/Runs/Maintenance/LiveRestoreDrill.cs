using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Maintenance.Backups;
using Testbed.Maintenance.Queries;
using Testbed.Node.Boot;
using Testbed.Node.Controller;
using Testbed.Node.Serving;
using Testbed.Node.Settings;
using Testbed.Sim.Formats;

namespace Testbed.Sim.Runs;

/// <summary>
/// Checks promise V14 for the backup of a running cluster. It restores the backup on any number of brokers,
/// with power cuts during and after that. The new cluster must be healthy, and have the backup's logs and the
/// original's metadata. The restore is a month later, which must make no offset or transactional id expire.
/// </summary>
/// <remarks>
/// A restore takes a cluster back in time, which the oracles of a run cannot follow. So the drill runs in a
/// second world.
/// </remarks>
internal sealed class LiveRestoreDrill : IOracle
{
    public const string PromiseId = "V14";

    /// <summary>This is longer than each default retention.</summary>
    private const long BackupAgeMs = 30 * TimeSpan.MillisecondsPerDay;

    private readonly SavedBackup _backup;
    private readonly Prng _random;
    private readonly RestoredCluster _restored;
    private readonly DrillCluster _drill;
    private readonly Dictionary<(int Node, TopicPartition Partition), LogOpened> _opened = [];
    private readonly HashSet<TopicPartition> _compacted = [];

    public LiveRestoreDrill(World world, SavedBackup backup)
    {
        (_backup, _random) = (backup, world.Stream("live-restore"));
        int[] brokers = [.. Enumerable.Range(1, 1 + _random.Below(4))];
        var racks =
            new SortedDictionary<int, string?>(brokers.ToDictionary(static it => it, _ => (string?)null));
        var metadata = backup.BytesOf(backup.Manifest.Metadata);
        _restored = new(backup.Manifest, metadata, racks, RestoreChoice.All());
        _drill = new(world, _restored.Id, brokers.Length >= 3 ? brokers[..3] : [1], brokers, BackupAgeMs);
        _drill.World.Store.Bucket.ReplaceWith(backup.Bucket);
        _drill.World.Trace.AddOracle(this);
    }

    AppendEvents IOracle.Reads => AppendEvents.None;

    /// <summary>Returns what is wrong, or null.</summary>
    public string? Run()
    {
        var flaws = _drill.Nodes.Select(node => Restore(node) ?? FlawOfFiles(node)).OfType<string>();
        var flaw = flaws.FirstOrDefault()
            ?? Start() ?? FlawOfLogs() ?? FlawOfMetadata(_drill.Running(1)!.Metadata.Image)
            ?? FlawOfSettings(_drill.Running(1)!) ?? FlawOfTimers()
            ?? new TopicRestoreDrill(_drill, _backup.Manifest, _compacted, _random).Run();
        return _drill.World.Violation?.Promise.Words ?? flaw;
    }

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        if (happened is LogOpened opened)
        {
            _opened.TryAdd((node.Value, opened.Partition), opened);
        }
        if (happened is CleanedSegmentWritten cleaned)
        {
            _compacted.Add(cleaned.Partition);
        }
    }

    /// <summary>The facts that a restore keeps, and those that belong to the former machines.</summary>
    private static ILookup<bool, string> FactsOf(MetadataImage image, int brokerCount)
    {
        var configs =
            from resource in image.AllConfigs
            from it in resource.Value
            let isKept = resource.Key.Type switch
            {
                ConfigResourceType.Broker => resource.Key.Name == "",
                ConfigResourceType.Topic => resource.Key != StoreLedger.Resource
                    && resource.Key != TieredTopics.Resource && it.Key != "remote.storage.enable"
                    && !it.Key.EndsWith(".throttled.replicas", StringComparison.Ordinal),
                _ => true,
            }
            select (isKept, $"{it.Key}={it.Value} of {resource.Key.Type} {resource.Key.Name}");
        var quotas =
            from entity in image.Quotas
            from it in entity.Value
            select (entity.Key.ClientId?.StartsWith("testbed-", StringComparison.Ordinal) != true,
                $"the quota {it.Key} of {entity.Key}");
        var partitions =
            from topic in image.Topics
            from it in topic.Partitions
            let count = int.Min(brokerCount, it.Replicas.Except(it.AddingReplicas).Count())
            select $"{topic.Name}-{it.Index} of topic {topic.Id} with {count} replicas";
        var others = image.Security.AccessControlEntries.Keys.Select(static it => $"the ACL {it}")
            .Concat(image.Security.ScramCredentials.Keys.Select(static it => $"the credential {it}"))
            .Concat(image.Security.DelegationTokens.Keys.Select(static it => $"the token {it}"))
            .Concat(image.Features
                .Where(static it => it.Key is not (Features.TieredStorage or Features.KraftVersion))
                .Select(static it => $"the level {it}"));
        return partitions.Concat(others).Select(static it => (true, it)).Concat(configs).Concat(quotas)
            .ToLookup(static it => it.Item1, static it => it.Item2);
    }

    /// <summary>Does what `testbed format --from-backup` does, and may interrupt a first attempt.</summary>
    private string? Restore(int node)
    {
        string? result = null;
        _drill.Tool = async (shard, settings) => result = await Format(shard, settings) ?? "";
        _drill.Start(node);
        if (_random.Chance(1, 2))
        {
            _drill.World.RunWhile(() => result is null, _drill.World.Now.PlusMs(1 << _random.Below(9)));
            _drill.End(node, CrashKind.PowerCut);
            if (result is null)
            {
                _drill.Start(node);
            }
        }
        _drill.Until(() => result is not null);
        _drill.End(node, CrashKind.PowerCut);
        return result is "" or ReplicaRestore.Complete
            ? null
            : $"fails on node {node}: {result ?? "it does not end"}";
    }

    private async EngineTask<string?> Format(IShard shard, NodeSettings settings)
    {
        var replicas = new ReplicaRestore(_restored, settings.NodeId.Value);
        var store = _drill.World.Store.Connect(_drill.Machine(settings.NodeId.Value).Shard!);
        var options = new NodeFormatOptions { FirstRecords = _restored.Records(), IgnoresFormatted = true };
        try
        {
            await replicas.Begin(shard.Disks);
            if (await NodeFormat.Run(shard, settings, options) is { } refusal)
            {
                return refusal;
            }
            await replicas.Run(new(shard, store), shard.Disks);
            return null;
        }
        catch (MaintenanceException error)
        {
            return error.Message;
        }
    }

    private string? FlawOfFiles(int node)
    {
        var files = _drill.Machine(node).Disks.SelectMany(static it => it.Snapshot())
            .Where(static it => it.Key.EndsWith(SegmentNames.Suffix, StringComparison.Ordinal))
            .ToLookup(static it => DiskTree.ParentOf(it.Key), static it => it.Value, StringComparer.Ordinal);
        return _restored.PartitionsOf(node)
            .Where(saved => !files[$"{saved.Name}"].SelectMany(_backup.Read).Select(static it => it.Header)
                .SequenceEqual(_backup.BatchesOf(saved).Select(static it => it.Header)))
            .Select(saved => $"gives node {node} other batches of {saved.Name} than the backup has")
            .FirstOrDefault();
    }

    /// <summary>The original's settings may block dead letters or compaction.</summary>
    private string? Start()
    {
        _drill.Tool = null;
        _drill.Nodes.ForEach(_drill.Start);
        var problem = _drill.AwaitHealth(
            static it => it.Kind is not (NodeTrouble.DeadLettersBlocked or NodeTrouble.TaskStopped));
        return problem is null ? null : $"does not become healthy: {problem}";
    }

    private string? FlawOfLogs()
    {
        var image = _drill.Running(1)!.Metadata.Image;
        foreach (var saved in _backup.Manifest.Partitions)
        {
            if (image.Topic(saved.TopicId)?.Partitions[saved.Name.Partition] is not { } partition)
            {
                return $"lacks {saved.Name}";
            }
            if (_backup.BatchesOf(saved).Exists(it => it.Header.Epoch >= partition.LeaderEpoch.Value))
            {
                return $"uses the leader epoch {partition.LeaderEpoch} of {saved.Name} again";
            }
            foreach (var node in partition.Replicas.Where(it => _restored.PartitionsOf(it).Contains(saved)))
            {
                var log = _opened.GetValueOrDefault((node, saved.Name));
                if ((log.StartOffset.Value, log.EndOffset.Value) != (saved.Start, saved.End))
                {
                    return $"has {saved.Name} from {log.StartOffset} to {log.EndOffset} on node {node}, and "
                        + $"not from {saved.Start} to {saved.End}";
                }
            }
        }
        return null;
    }

    private string? FlawOfTimers()
    {
        _drill.World.RunForMs(2 * DrillCluster.ExpiryEveryMs);
        string[] expiries = ["group-offsets-expired", "transactional-id-expired"];
        return expiries.Where(_drill.World.Trace.Marks.ContainsKey)
            .Select(static mark => $"loses state because the backup is old: {mark}").FirstOrDefault();
    }

    /// <summary>Judges the settings that a topic has had from the files of all its former brokers.</summary>
    private string? FlawOfSettings(Testbed.Node.Node node)
    {
        var (image, former) = (node.Metadata.Image, _backup.Images);
        var dynamic = former.SelectMany(static it => it.AllConfigs)
            .Where(static it => it.Key.Type == ConfigResourceType.Broker)
            .SelectMany(static it => it.Value.Keys).ToList();
        var flaws =
            from setting in TopicSettingTable.Table.All
            let names = setting.Synonyms.Select(static it => it.BrokerSetting).ToList()
            where !setting.IsIgnored && !names.Intersect(dynamic).Any()
                && _backup.Files.Exists(file => names.Exists(file.IsGiven))
            let values = _backup.Files.Select(it => ValueOf(setting.Name, "", new(), it)).Distinct().ToList()
            where values.Count == 1
            from topic in image.Topics
            where former.All(it => it.Topic(topic.Id) is not null
                && !it.Configs(ConfigResource.OfTopic(topic.Name)).ContainsKey(setting.Name))
            let value = ValueOf(setting.Name, topic.Name, image, node.Settings.Values)
            where value != values[0]
            select $"changes {setting.Name} of {topic.Name} from {values[0]} to {value}";
        return flaws.FirstOrDefault();

        static string ValueOf(string name, string topic, MetadataImage image, SettingValues file) =>
            new TopicSettings(image.Configs(ConfigResource.OfTopic(topic)), file).Value(name);
    }

    /// <summary>A fact that has changed during the backup may be in any of its states.</summary>
    private string? FlawOfMetadata(MetadataImage image)
    {
        var count = _drill.Nodes.Count;
        var lasting = _backup.Images.Select(it => FactsOf(it, count)[true]).Aggregate(Enumerable.Intersect);
        var founded = new MetadataImage();
        _restored.Records().ForEach(it => MetadataReplay.Apply(founded, it));
        var facts = FactsOf(founded, count);
        return image.NextProducerId < _backup.Images[0].NextProducerId
            ? "gives out producer ids again"
            : lasting.Except(facts[true]).Select(static it => $"lacks {it}")
                .Concat(facts[false].Select(static it => $"keeps {it}")).FirstOrDefault();
    }
}
