using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>A set of partitions keyed by topic id, as used in ConsumerGroupHeartbeat (KIP-848).</summary>
internal sealed class AssignedPartitions : IEquatable<AssignedPartitions>
{
    private readonly SortedDictionary<Uuid, List<int>> _byTopic = [];

    public static AssignedPartitions None => new();

    public static AssignedPartitions Read(ConsumerGroupHeartbeatResponseAssignment assignment)
    {
        var all = new AssignedPartitions();
        foreach (var topic in assignment.TopicPartitions)
        {
            all._byTopic[topic.TopicId] = [.. topic.Partitions.Order()];
        }
        return all;
    }

    /// <summary>Returns the union of both sets.</summary>
    public AssignedPartitions With(AssignedPartitions others)
    {
        var all = new AssignedPartitions();
        foreach (var (topic, partitions) in _byTopic.Concat(others._byTopic))
        {
            all._byTopic[topic] = [.. partitions.Union(all._byTopic.GetValueOrDefault(topic) ?? []).Order()];
        }
        return all;
    }

    public List<ConsumerGroupHeartbeatRequestTopicPartitions> Write() =>
    [
        .. _byTopic.Select(static topic => new ConsumerGroupHeartbeatRequestTopicPartitions
        {
            TopicId = topic.Key,
            Partitions = topic.Value,
        }),
    ];

    /// <summary>Resolves the topic ids to names. Returns null if any id is unknown.</summary>
    public IReadOnlyList<TopicPartition>? TryName(
        MetadataCache metadata, Instant now, IReadOnlyList<string> topics)
    {
        var names = new SortedDictionary<Uuid, string>();
        foreach (var name in topics)
        {
            metadata.MarkUsed(name, now);
            if (metadata.TryTopic(name, out var topic))
            {
                names[topic.Id] = name;
            }
        }
        return _byTopic.Keys.All(names.ContainsKey)
            ? [.. _byTopic.SelectMany(topic => topic.Value.Select(
                partition => new TopicPartition(names[topic.Key], partition))).Order()]
            : null;
    }

    public bool Equals(AssignedPartitions? other) =>
        other is not null
        && _byTopic.Keys.SequenceEqual(other._byTopic.Keys)
        && _byTopic.Values.Zip(other._byTopic.Values, static (own, others) => own.SequenceEqual(others))
            .All(static isSame => isSame);

    public override bool Equals(object? other) => Equals(other as AssignedPartitions);

    public override int GetHashCode() => _byTopic.Count;
}
