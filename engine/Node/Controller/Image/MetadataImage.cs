using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Authorization;
using Testbed.Wire.Messages;

namespace Testbed.Node.Controller;

/// <summary>
/// The cluster metadata that results from replaying the metadata log up to an offset. Only
/// <see cref="MetadataReplay"/> modifies it. Its collections are immutable or copied on write, so a copy is
/// cheap and independent of the original.
/// </summary>
public sealed class MetadataImage
{
    private ImmutableSortedDictionary<string, TopicImage> _topicsByName =
        ImmutableSortedDictionary.Create<string, TopicImage>(StringComparer.Ordinal);

    private ImmutableSortedDictionary<Uuid, TopicImage> _topicsById =
        ImmutableSortedDictionary<Uuid, TopicImage>.Empty;

    private ImmutableSortedDictionary<int, BrokerImage> _brokers =
        ImmutableSortedDictionary<int, BrokerImage>.Empty;

    private ImmutableSortedDictionary<int, RegisterControllerRecord> _controllers =
        ImmutableSortedDictionary<int, RegisterControllerRecord>.Empty;

    private ImmutableSortedDictionary<ConfigResource, ImmutableSortedDictionary<string, string>> _configs =
        ImmutableSortedDictionary<ConfigResource, ImmutableSortedDictionary<string, string>>.Empty;

    private ImageIndex<ReplicaEntry> _replicas = new();
    private ImageIndex<NameEntry> _names = new();
    private ImageIndex<ReplicaEntry> _reassigned = new();    // one entry for each partition, with broker 0

    // The topic whose partitions changed last. The two maps get this state only when another topic changes,
    // so that the records of one topic share one update of the maps.
    private TopicImage? _changed;

    private static ImmutableSortedDictionary<string, string> NoConfigs { get; } =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    /// <summary>Topics in ordinal order of their names.</summary>
    public IEnumerable<TopicImage> Topics => _changed is { } changed
        ? _topicsByName.Values.Select(it => it.Id == changed.Id ? changed : it)
        : _topicsByName.Values;

    /// <summary>All registered brokers, including fenced ones, by ascending id.</summary>
    public IEnumerable<BrokerImage> Brokers => _brokers.Values;

    /// <summary>The unfenced brokers, by ascending id.</summary>
    public IEnumerable<BrokerImage> LiveBrokers => Brokers.Where(static broker => !broker.IsFenced);

    /// <summary>The registration of each controller, by ascending id.</summary>
    public IEnumerable<RegisterControllerRecord> Controllers => _controllers.Values;

    /// <summary>The dynamic configs of every resource that has any.</summary>
    public IEnumerable<KeyValuePair<ConfigResource, ImmutableSortedDictionary<string, string>>> AllConfigs =>
        _configs;

    /// <summary>
    /// The finalized feature levels, in ordinal order of name. Features at level 0 are omitted.
    /// </summary>
    public ImmutableSortedDictionary<string, short> Features { get; private set; } =
        ImmutableSortedDictionary.Create<string, short>(StringComparer.Ordinal);

    /// <summary>The client quotas, by entity and then by quota key.</summary>
    public ImmutableSortedDictionary<QuotaEntity, ImmutableSortedDictionary<string, double>> Quotas
    {
        get;
        internal set;
    } = ImmutableSortedDictionary<QuotaEntity, ImmutableSortedDictionary<string, double>>.Empty;

    /// <summary>False if no quota can apply to a client, which spares each request the accounting.</summary>
    internal bool LimitsClients => Quotas.Count > (Quotas.ContainsKey(QuotaEntity.LastBackup) ? 1 : 0);

    /// <summary>The ACLs, SCRAM credentials and delegation tokens.</summary>
    public SecurityImage Security { get; internal set; } = new();

    /// <summary>The first producer id that has not been allocated to a broker.</summary>
    public long NextProducerId { get; internal set; }

    /// <summary>The offset of the last applied record plus one.</summary>
    public Offset AppliedEnd { get; internal set; }

    /// <summary>Returns a copy that can be modified without affecting this image.</summary>
    public MetadataImage Copy()
    {
        var copy = (MetadataImage)MemberwiseClone();
        copy._replicas = _replicas.Copy();
        copy._names = _names.Copy();
        copy._reassigned = _reassigned.Copy();
        return copy;
    }

    public TopicImage? Topic(string name) => _changed?.Name == name ? _changed : _topicsByName.Find(name);

    public TopicImage? Topic(Uuid id) => _changed?.Id == id ? _changed : _topicsById.Find(id);

    public BrokerImage? Broker(NodeId id) => _brokers.Find(id.Value);

    /// <summary>
    /// Returns the partitions with a replica on one of the brokers, ordered by topic name and index. Other
    /// partitions cost no time.
    /// </summary>
    public IReadOnlyList<(TopicImage Topic, PartitionImage Partition)> PartitionsOn(
        params IReadOnlyCollection<NodeId> brokers)
    {
        var entries = brokers.SelectMany(
            broker => _replicas.From(new(broker.Value, "", 0)).TakeWhile(it => it.Broker == broker.Value),
            static (_, it) => it with { Broker = 0 });
        var found = new List<(TopicImage Topic, PartitionImage)>();
        foreach (var (_, name, index) in brokers.Count > 1 ? new SortedSet<ReplicaEntry>(entries) : entries)
        {
            var topic = found is [.., var last] && last.Topic.Name == name ? last.Topic : Topic(name)!;
            found.Add((topic, topic.Partitions[index]));
        }
        return found;
    }

    /// <summary>Returns a resource's dynamic configs by name; empty if it has none.</summary>
    public ImmutableSortedDictionary<string, string> Configs(ConfigResource resource) =>
        _configs.Find(resource) ?? NoConfigs;

    /// <summary>The finalized level of a feature; 0 when it is off.</summary>
    public short FeatureLevel(string name) => Features.Find(name);

    /// <summary>The ACLs of <see cref="Security"/>, for searching.</summary>
    internal AclTable Acls { get; set; } = new();

    internal int ReplicaCount => _replicas.Count;

    /// <summary>The topics with an unfinished reassignment, in ordinal order of their names.</summary>
    internal IEnumerable<TopicImage> ReassignedTopics =>
        _reassigned.From(new(0, "", 0)).Select(static it => it.Topic).Distinct().Select(it => Topic(it)!);

    internal int ReplicaCountOn(int broker) =>
        _replicas.CountBelow(new(broker, "\uFFFF", 0)) - _replicas.CountBelow(new(broker, "", 0));

    /// <summary>Returns those partitions of a current topic that have a replica on the broker.</summary>
    internal IEnumerable<PartitionImage> PartitionsOn(NodeId broker, TopicImage topic) =>
        _replicas.From(new(broker.Value, topic.Name, 0))
            .TakeWhile(it => it.Broker == broker.Value && it.Topic == topic.Name)
            .Select(it => topic.Partitions[it.Index]);

    /// <summary>Returns the topics whose names differ at most in case and in '.' versus '_'.</summary>
    internal IEnumerable<TopicImage> TopicsLike(string name)
    {
        var first = NameEntry.Of(name) with { Name = "" };
        return _names.From(first).TakeWhile(it => it.Folded == first.Folded).Select(it => Topic(it.Name)!);
    }

    internal void AddTopic(string name, Uuid id)
    {
        Invariant.Assert(Topic(name) is null);
        _names.Add(NameEntry.Of(name));
        Put(new TopicImage(name, id));
    }

    /// <summary>Adds or replaces a partition of a current topic.</summary>
    internal void Put(TopicImage topic, PartitionImage partition)
    {
        var before = topic.Has(partition.Index) ? topic.Partitions[partition.Index].Replicas : [];
        if (!ReferenceEquals(before, partition.Replicas))
        {
            Reassign(topic, partition.Index, before, partition.Replicas);
        }
        if (partition.IsReassigned)
        {
            _reassigned.Add(new(0, topic.Name, partition.Index));
        }
        else if (topic.Has(partition.Index) && topic.Partitions[partition.Index].IsReassigned)
        {
            _reassigned.Remove(new(0, topic.Name, partition.Index));
        }
        if (_changed is not null && _changed.Id != topic.Id)
        {
            Put(_changed);
        }
        _changed = topic.With(partition);
    }

    internal void Remove(TopicImage topic)
    {
        foreach (var partition in topic.Partitions)
        {
            Reassign(topic, partition.Index, partition.Replicas, after: []);
            _reassigned.Remove(new(0, topic.Name, partition.Index));
        }
        if (_changed?.Id == topic.Id)
        {
            _changed = null;
        }
        _names.Remove(NameEntry.Of(topic.Name));
        _topicsByName = _topicsByName.Remove(topic.Name);
        _topicsById = _topicsById.Remove(topic.Id);
        _configs = _configs.Remove(new ConfigResource(ConfigResourceType.Topic, topic.Name));
    }

    internal void Put(BrokerImage broker) => _brokers = _brokers.SetItem(broker.Id.Value, broker);

    internal void Remove(BrokerImage broker) => _brokers = _brokers.Remove(broker.Id.Value);

    internal void Put(RegisterControllerRecord controller) =>
        _controllers = _controllers.SetItem(controller.ControllerId, controller);

    internal bool HasController(int id) => _controllers.ContainsKey(id);

    internal void RemoveController(int id)
    {
        Invariant.Assert(HasController(id));
        _controllers = _controllers.Remove(id);
    }

    /// <summary>Level 0 turns the feature off.</summary>
    internal void PutFeature(string name, short level) =>
        Features = level == 0 ? Features.Remove(name) : Features.SetItem(name, level);

    /// <summary>Sets a config, or deletes it if the value is null.</summary>
    internal void PutConfig(ConfigResource resource, string name, string? value)
    {
        var before = _configs.Find(resource) ?? NoConfigs;
        var after = value is null ? before.Remove(name) : before.SetItem(name, value);
        _configs = after.IsEmpty ? _configs.Remove(resource) : _configs.SetItem(resource, after);
    }

    private void Put(TopicImage topic)
    {
        _topicsByName = _topicsByName.SetItem(topic.Name, topic);
        _topicsById = _topicsById.SetItem(topic.Id, topic);
    }

    private void Reassign(TopicImage topic, int index, IReadOnlyList<int> before, IReadOnlyList<int> after)
    {
        foreach (var broker in before)
        {
            _replicas.Remove(new(broker, topic.Name, index));
        }
        foreach (var broker in after)
        {
            _replicas.Add(new(broker, topic.Name, index));
        }
    }
}

/// <summary>
/// A lookup for immutable sorted dictionaries that returns the default value for a missing key.
/// </summary>
internal static class SortedMaps
{
    public static TValue? Find<TKey, TValue>(this ImmutableSortedDictionary<TKey, TValue> map, TKey key)
        where TKey : notnull =>
        map.TryGetValue(key, out var value) ? value : default;
}
