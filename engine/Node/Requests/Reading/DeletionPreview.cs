using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Controller;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Node.Settings;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests;

/// <summary>Tells which records a change of a topic's or a broker's settings would delete.</summary>
/// <remarks>
/// It works out each topic's settings as they would be, and runs the log's own retention without effect: once
/// with the present settings and once with those. The change deletes the offsets between the two results. A
/// leader answers for its partitions, and a broker whose own settings change answers for all its replicas.
/// </remarks>
internal sealed class DeletionPreview(
    NodeContext node, ConfigResource resource, List<DescribeConfigsRequestChange> changes)
{
    /// <summary>The controller would refuse an invalid value, and says why.</summary>
    public bool IsPossible => node.Settings.IsBroker && resource.Type switch
    {
        ConfigResourceType.Topic => changes.TrueForAll(
            static it => it.Value is null || TopicSettings.Problem(it.Name, it.Value) is null),
        ConfigResourceType.Broker => changes.TrueForAll(static it => it.Value is null
            || !BrokerSettingTable.Table.TryGet(it.Name, out var known) || known.Problem(it.Value) is null),
        _ => false,
    };

    private ConfigResource Own => BrokerConfigs.ResourceOf(node.Settings.NodeId);

    public async EngineTask<List<DescribeConfigsResponseDeletion>> Run()
    {
        Invariant.Assert(IsPossible);
        var image = node.Image;
        var values = new BrokerValues(node.Settings.Values, Changed(Own), Changed(ConfigResource.Cluster));
        var topics = resource.Type == ConfigResourceType.Topic
            ? image.Topics.Where(it => it.Name == resource.Name)
            : changes.Exists(static it => TopicSettings.DependsOn(it.Name)) ? image.Topics : [];
        var deletions = new List<DescribeConfigsResponseDeletion>();
        foreach (var topic in topics.ToList())
        {
            var before = node.SettingsOf(topic.Name).Log;
            var after = new TopicSettings(Changed(ConfigResource.OfTopic(topic.Name)), values.InForce).Log;
            var isStricter = after.RetainsLessThan(before) || after.CompactsMoreThan(before);
            foreach (var partition in topic.Partitions.Where(it => isStricter && IsAffected(it, before)))
            {
                var deletion = new DescribeConfigsResponseDeletion
                {
                    TopicId = topic.Id,
                    Topic = topic.Name,
                    PartitionIndex = partition.Index,
                    LeaderId = resource == Own ? node.Settings.NodeId.Value : partition.Leader.Value,
                };
                if (node.Partitions.Find(topic.Id, partition.Index) is { } replica
                    && (replica.IsLeader || resource == Own))
                {
                    await Measure(replica, before, after, deletion);
                }
                deletions.Add(deletion);
            }
        }
        return deletions;
    }

    /// <summary>Only the leader of a tiered partition applies its retention.</summary>
    private bool IsAffected(PartitionImage partition, LogSettings settings) => resource != Own
        || (settings.IsTiered
            ? partition.Leader == node.Settings.NodeId
            : partition.Replicas.Contains(node.Settings.NodeId.Value));

    private ImmutableSortedDictionary<string, string> Changed(ConfigResource one) => changes
        .Where(_ => one == resource)
        .Aggregate(
            node.Image.Configs(one),
            static (configs, it) =>
                it.Value is null ? configs.Remove(it.Name) : configs.SetItem(it.Name, it.Value));

    private async EngineTask Measure(
        Partition replica, LogSettings before, LogSettings after, DescribeConfigsResponseDeletion deletion)
    {
        if (await StartWith(replica, before) is not { } start
            || await StartWith(replica, after) is not { } next)
        {
            return;
        }
        var end = Offset.Max(start, next);
        (deletion.StartOffset, deletion.EndOffset) = (start.Value, end.Value);
        deletion.HasGaps = replica.Log.LogDir.GapsEnd(replica.Name) > start;
        deletion.CompactedCountMax =
            after.CompactsMoreThan(before) ? long.Max(0, replica.HighWatermark.Value - end.Value) : 0;
    }

    private EngineTask<Offset?> StartWith(Partition replica, LogSettings settings) =>
        settings.IsTiered && node.Tiers.Of(replica) is { } leader
            ? leader.Upkeep.Preview(settings)
            : new LogRetention(node.Shard, replica.Log) { Assumed = settings with { IsTiered = false } }
                .Preview(replica.HighWatermark, node.Shard.WallMs);
}
