using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Moves;
using Testbed.Maintenance.Planning;
using Testbed.Maintenance.Queries;
using Testbed.Maintenance.Stops;
using Testbed.Node.Controller;
using Testbed.Node.Quorum;
using Testbed.Node.Settings;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Maintenance.Backups;

/// <summary>
/// The cluster that a backup becomes on some brokers. Each node computes the same one, without asking
/// another.
/// </summary>
/// <remarks>
/// Its id follows from the backup, its chosen parts and the brokers. A node that was restored in another way
/// or not at all therefore has another id, and is refused.
/// </remarks>
internal sealed class RestoredCluster
{
    private const string Tiered = "remote.storage.enable";

    private readonly MetadataImage _image;
    private readonly SortedSet<string> _topics;
    private readonly Dictionary<TopicPartition, List<int>> _replicas;

    /// <param name="manifest">The backup.</param>
    /// <param name="metadata">The content of its metadata object.</param>
    /// <param name="racks">The new brokers, each with its rack or null.</param>
    /// <param name="choice">The parts of the backup to restore.</param>
    /// <exception cref="MaintenanceException">The backup lacks a part of the choice.</exception>
    public RestoredCluster(
        BackupManifest manifest, byte[] metadata, SortedDictionary<int, string?> racks, RestoreChoice choice)
    {
        (Manifest, _image) = (choice.PartOf(manifest), ImageOf(metadata));
        _topics = new(Manifest.Partitions.Select(static it => it.Name.Topic), StringComparer.Ordinal);
        Id = RestoredIds.Of($"{manifest.ClusterId} {manifest.Id} {string.Join(',', racks)}{choice.Text}");
        _replicas = Place(racks);
    }

    /// <summary>The chosen part of the backup.</summary>
    public BackupManifest Manifest { get; }

    public string Id { get; }

    /// <summary>The topics that become local, because their objects belong to the original cluster.</summary>
    public IEnumerable<string> TieredTopics => _topics.Where(name =>
        "true".Equals(
            _image.Configs(ConfigResource.OfTopic(name)).Find(Tiered), StringComparison.OrdinalIgnoreCase));

    /// <summary>The settings that become the topics' own, because the new brokers may have others.</summary>
    public IEnumerable<InheritedSetting> Settings => Manifest.Settings.Where(it =>
        _topics.Contains(it.Topic) && _image.Configs(ConfigResource.OfTopic(it.Topic)).Find(it.Name) is null);

    /// <summary>Returns the changes that a broker's file makes to the settings of each topic.</summary>
    public IEnumerable<(string Name, string Former, string Present)> ChangesBy(SettingValues file)
    {
        var settings = new SavedSettings(Manifest, _image);
        return _topics.SelectMany(topic => settings.ChangedBy(file, topic));
    }

    public static MetadataImage ImageOf(byte[] metadata)
    {
        var snapshot = MetadataSnapshot.TryRead(default, metadata) ?? throw new MaintenanceException(
            StopCause.Refused, "the metadata is that of a later release. Use the cluster's own program");
        var image = new MetadataImage();
        foreach (var record in snapshot.Records)
        {
            MetadataReplay.Apply(image, record);
        }
        return image;
    }

    public IEnumerable<SavedPartition> PartitionsOf(int broker) =>
        Manifest.Partitions.Where(it => _replicas[it.Name].Contains(broker));

    /// <summary>
    /// Returns the first records of the metadata log. They have nothing of the former machines.
    /// </summary>
    public List<IMetadataRecord> Records() =>
    [
        .. ImageRecords.Of(_image).Where(IsKept)
            .Select(it => it is PartitionRecord partition ? Placed(partition) : it),
        .. Settings.Select(static it => new ConfigRecord
        {
            ResourceType = (sbyte)ConfigResourceType.Topic,
            ResourceName = it.Topic,
            Name = it.Name,
            Value = it.Value,
        }).Where(IsKept),
    ];

    private bool IsKept(IMetadataRecord record) => record switch
    {
        RegisterBrokerRecord or RegisterControllerRecord => false,
        TopicRecord it => _topics.Contains(it.Name),
        PartitionRecord it => _topics.Contains(_image.Topic(it.TopicId)!.Name),
        FeatureLevelRecord it => it.Name != Features.TieredStorage,
        ClientQuotaRecord it => !it.Entity.Exists(static one =>
            one.EntityName == QuotaEntity.LastBackup.ClientId
            || ClaimEntry.Of(one.EntityName ?? "", 0) is not null
            || ReplacedRates.Of(one.EntityName ?? "") is not null),
        ConfigRecord { ResourceType: (sbyte)ConfigResourceType.Broker } it => it.ResourceName == "",
        ConfigRecord { ResourceType: (sbyte)ConfigResourceType.Topic } it =>
            it.Name is not (Tiered or ReassignmentThrottles.Leaders or ReassignmentThrottles.Followers)
            && it.ResourceName != StoreLedger.Resource.Name
            && it.ResourceName != Testbed.Node.Controller.TieredTopics.Resource.Name
            && (_topics.Contains(it.ResourceName) || _image.Topic(it.ResourceName) is null),
        _ => true,
    };

    /// <summary>
    /// All replicas have the same records, so each may lead once its broker has registered.
    /// </summary>
    private PartitionRecord Placed(PartitionRecord saved)
    {
        var replicas = _replicas[new(_image.Topic(saved.TopicId)!.Name, saved.PartitionId)];
        return new()
        {
            TopicId = saved.TopicId,
            PartitionId = saved.PartitionId,
            Replicas = replicas,
            Isr = replicas,
            Leader = NodeId.None.Value,
            LeaderEpoch = saved.LeaderEpoch + 1,
            Directories = replicas.ConvertAll(static _ => DirectoryIds.Migrating),
        };
    }

    /// <summary>
    /// Deals the partitions out, the largest first, and then lets the planner mind the racks.
    /// </summary>
    private Dictionary<TopicPartition, List<int>> Place(SortedDictionary<int, string?> racks)
    {
        List<int> brokers = [.. racks.Keys];
        var (dealt, next) = (new List<PartitionLayout>(), 0);
        foreach (var saved in Manifest.Partitions.OrderByDescending(static it => it.SizeBytes))
        {
            var former = _image.Topic(saved.TopicId)!.Partitions[saved.Name.Partition];
            var count = int.Min(brokers.Count, former.Replicas.Except(former.AddingReplicas).Count());
            var replicas = Enumerable.Range(next, count)
                .Select(it => new ReplicaLayout(brokers[it % brokers.Count], "", saved.SizeBytes));
            dealt.Add(new(saved.Name, [.. replicas]));
            next += count;
        }
        var layout =
            new ClusterLayout([.. racks.Select(it => new BrokerLayout(it.Key, it.Value, [new("")]))], dealt);
        return ReplicaPlanner.Plan(layout, new() { IsByCount = true }).After.ToDictionary(
            static it => it.Name, static it => it.Replicas.Select(static one => one.Broker).ToList());
    }
}
