using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// Encodes the subscriptions and assignments that members exchange through JoinGroup and SyncGroup. The
/// format is that of Kafka's Java client, so that both clients can be in one group.
/// <code>
/// int16 version | ConsumerProtocolSubscription or ConsumerProtocolAssignment
/// </code>
/// </summary>
internal static class ConsumerProtocol
{
    public const string ProtocolType = "consumer";

    public static ReadOnlyMemory<byte> Write(IBuffers buffers, MemberSubscription subscription)
    {
        var message = new ConsumerProtocolSubscription
        {
            Topics = [.. subscription.Topics],
            GenerationId = subscription.Generation,
            RackId = subscription.Rack,
        };
        foreach (var (topic, partitions) in ByTopic(subscription.Owned))
        {
            message.OwnedPartitions.Add(new ConsumerProtocolSubscriptionTopicPartition
            {
                Topic = topic,
                Partitions = partitions,
            });
        }
        return Write(buffers, message, ConsumerProtocolSubscription.HighestVersion);
    }

    /// <summary>Parses a subscription. Returns null if it is malformed.</summary>
    public static MemberSubscription? ReadSubscription(
        string memberId, string? instanceId, ReadOnlyMemory<byte> bytes)
    {
        if (VersionPrefix.ReadOrNull<ConsumerProtocolSubscription>(bytes) is not { } message)
        {
            return null;
        }
        var owned = new List<TopicPartition>();
        foreach (var topic in message.OwnedPartitions)
        {
            owned.AddRange(topic.Partitions.ConvertAll(index => new TopicPartition(topic.Topic, index)));
        }
        return new MemberSubscription(memberId, instanceId, message.Topics)
        {
            Owned = owned,
            Generation = message.GenerationId,
            Rack = message.RackId,
        };
    }

    public static ReadOnlyMemory<byte> Write(IBuffers buffers, IReadOnlyList<TopicPartition> assignment)
    {
        var message = new ConsumerProtocolAssignment();
        foreach (var (topic, partitions) in ByTopic(assignment))
        {
            message.AssignedPartitions.Add(new ConsumerProtocolAssignmentTopicPartition
            {
                Topic = topic,
                Partitions = partitions,
            });
        }
        return Write(buffers, message, ConsumerProtocolAssignment.HighestVersion);
    }

    /// <summary>
    /// Parses an assignment into sorted, distinct partitions. Returns null if it is malformed. Empty input is
    /// an empty assignment.
    /// </summary>
    public static IReadOnlyList<TopicPartition>? ReadAssignment(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.IsEmpty)
        {
            return [];
        }
        if (VersionPrefix.ReadOrNull<ConsumerProtocolAssignment>(bytes) is not { } message)
        {
            return null;
        }
        var partitions = new SortedSet<TopicPartition>();
        foreach (var topic in message.AssignedPartitions)
        {
            var name = topic.Topic;
            partitions.UnionWith(topic.Partitions.ConvertAll(index => new TopicPartition(name, index)));
        }
        return [.. partitions];
    }

    private static ReadOnlyMemory<byte> Write(IBuffers buffers, IMessage message, short version)
    {
        var writer = new WireWriter(buffers);
        VersionPrefix.Write(writer, message, version);
        var bytes = writer.Written.ToArray();
        writer.Release();
        return bytes;
    }

    private static SortedDictionary<string, List<int>> ByTopic(IReadOnlyList<TopicPartition> partitions)
    {
        var topics = new SortedDictionary<string, List<int>>(StringComparer.Ordinal);
        foreach (var partition in partitions)
        {
            if (!topics.TryGetValue(partition.Topic, out var indexes))
            {
                indexes = [];
                topics.Add(partition.Topic, indexes);
            }
            indexes.Add(partition.Partition);
        }
        return topics;
    }
}
