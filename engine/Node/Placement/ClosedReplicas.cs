using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Serving;

namespace Testbed.Node.Placement;

/// <summary>
/// Finds the replicas that the metadata assigns to this broker, and that are not open. It visits only the
/// topics that have changed since it last found them complete.
/// </summary>
internal sealed class ClosedReplicas(NodeContext node, PartitionOpener opener)
{
    /// <summary>A new replica counts as missing after this time, unless others keep being opened.</summary>
    private const long OpeningMaxMs = 10_000;

    private readonly SortedDictionary<Uuid, Instant> _changedAt = [];

    public void OnChanged(Uuid topicId)
    {
        if (node.Image.Topic(topicId) is null)
        {
            _changedAt.Remove(topicId);
        }
        else
        {
            _changedAt[topicId] = node.Shard.Now;
        }
    }

    /// <summary>Notes another attempt to open a topic's replicas, which gets no further time.</summary>
    public void OnRetried(Uuid topicId)
    {
        if (_changedAt.ContainsKey(topicId))
        {
            _changedAt[topicId] = default;
        }
    }

    /// <param name="isOpening">Whether the broker is still applying changes of the metadata.</param>
    public List<NodeTrouble> List(bool isOpening)
    {
        var troubles = new List<NodeTrouble>();
        foreach (var (id, changedAt) in _changedAt.ToList())
        {
            if (node.Image.Topic(id) is not { } topic)
            {
                continue;
            }
            var waitsSince = changedAt == default ? changedAt : Instant.Max(changedAt, opener.ProgressedAt);
            var isDue = !isOpening || node.Shard.Now.MsSince(waitsSince) >= OpeningMaxMs;
            var countBefore = troubles.Count;
            troubles.AddRange(node.Image.PartitionsOn(node.Settings.NodeId, topic)
                .Select(partition => TroubleOf(topic, partition, isDue))
                .OfType<NodeTrouble>());
            if (!isOpening && troubles.Count == countBefore)
            {
                _changedAt.Remove(id);
            }
        }
        return troubles;
    }

    private NodeTrouble? TroubleOf(TopicImage topic, PartitionImage image, bool isDue)
    {
        var log = node.Partitions.Find(topic.Id, image.Index)?.Log;
        if (log is null ? !isDue : !log.IsOffline)
        {
            return null;
        }
        var name = $"{topic.Name}-{image.Index}";
        var (state, fix) = log is not null ? ($"is offline: {log.OfflineReason}", Advice(image))
            : opener.LacksRoom(topic.Id) ? ("is not open, because its disk is full", NodeTrouble.MakeRoom)
            : ("is not open", NodeTrouble.CheckDisks);
        return new(NodeTrouble.ReplicaOffline, name, $"the replica {name} {state}", fix);
    }

    /// <summary>A broker cannot know that records are lost, because a disk or a broker may return.</summary>
    private string Advice(PartitionImage image) =>
        image.Leader != NodeId.None && image.Leader != node.Settings.NodeId
            ? $"Broker {image.Leader} serves the partition. A damaged log is copied again when all of that "
                + "broker's log is readable, no loss is reported, and this disk has room for a second copy. "
                + "For another cause, remove it and restart this broker"
            : "No broker serves the partition, so keep its files. Start its other brokers, or remove the "
                + "cause and restart this broker. See \"One log is offline\" in "
                + "docs/operating/troubleshooting.md";
}
