using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Settings;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Metadata;

/// <summary>Finds the topics that a batch of metadata records affects.</summary>
internal static class TouchedTopics
{
    /// <param name="records">The batch.</param>
    /// <param name="image">The metadata with the batch applied.</param>
    public static IReadOnlyCollection<Uuid> Of(IReadOnlyList<IMetadataRecord> records, MetadataImage image)
    {
        // Topics inherit the broker's defaults.
        if (records.Any(static record =>
            record is ConfigRecord { ResourceType: (sbyte)ConfigResourceType.Broker } config
            && TopicSettings.DependsOn(config.Name)))
        {
            return [.. image.Topics.Select(static topic => topic.Id)];
        }
        var topics = new SortedSet<Uuid>();
        foreach (var record in records)
        {
            if (TopicOf(record, image) is { } topic)
            {
                topics.Add(topic);
            }
        }
        return topics;
    }

    /// <summary>
    /// Returns the record's topic id; null for other records and for configs of a deleted topic.
    /// </summary>
    private static Uuid? TopicOf(IMetadataRecord record, MetadataImage image) => record switch
    {
        TopicRecord topic => topic.TopicId,
        PartitionRecord partition => partition.TopicId,
        PartitionChangeRecord change => change.TopicId,
        RemoveTopicRecord removed => removed.TopicId,
        ConfigRecord { ResourceType: (sbyte)ConfigResourceType.Topic } config =>
            image.Topic(config.ResourceName)?.Id,
        _ => null,
    };
}
