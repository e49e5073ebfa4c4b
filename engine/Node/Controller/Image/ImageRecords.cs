using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Controller;

/// <summary>
/// Converts a metadata image into the minimal records that rebuild it, for a snapshot. metadata.version comes
/// first, because readers need it to interpret the rest.
/// </summary>
public static class ImageRecords
{
    public static IEnumerable<IMetadataRecord> Of(MetadataImage image) =>
    [
        .. image.Features.OrderBy(static feature => feature.Key != Features.MetadataVersion)
            .Select(static feature =>
                new FeatureLevelRecord { Name = feature.Key, FeatureLevel = feature.Value }),
        .. image.Brokers.Select(BrokerRecords.Write),
        .. image.Controllers,
        .. image.Topics.SelectMany(Write),
        .. image.AllConfigs.SelectMany(static row => row.Value.Select(config => new ConfigRecord
        {
            ResourceType = (sbyte)row.Key.Type,
            ResourceName = row.Key.Name,
            Name = config.Key,
            Value = config.Value,
        })),
        .. image.Quotas.SelectMany(static row =>
            row.Value.Select(quota => SecurityRecords.Write(row.Key, quota.Key, quota.Value))),
        .. ProducerIds(image),
        .. image.Security.AccessControlEntries.Values,
        .. image.Security.ScramCredentials.Values,
        .. image.Security.DelegationTokens.Values,
    ];

    private static IEnumerable<IMetadataRecord> Write(TopicImage topic) =>
    [
        new TopicRecord { Name = topic.Name, TopicId = topic.Id },
        .. topic.Partitions.Select(partition => PartitionRecords.Write(topic.Id, partition)),
    ];

    /// <summary>
    /// Writes only the next producer id, because the owner of the last block no longer matters.
    /// </summary>
    private static IEnumerable<IMetadataRecord> ProducerIds(MetadataImage image) =>
        image.NextProducerId == 0
            ? []
            : [new ProducerIdsRecord { BrokerId = NodeId.None.Value, NextProducerId = image.NextProducerId }];
}
