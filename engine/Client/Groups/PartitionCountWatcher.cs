using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>
/// Looks up the partition counts of the subscribed topics for the group leader, and detects changes that
/// require a rebalance.
/// </summary>
internal sealed class PartitionCountWatcher(ClusterClient cluster)
{
    private readonly SortedDictionary<string, int> _watched = new(StringComparer.Ordinal);

    /// <summary>
    /// Returns the partition counts of the topics that exist. A topic without metadata at the deadline counts
    /// as missing. The given topics replace the watched ones.
    /// </summary>
    public async EngineTask<SortedDictionary<string, int>> Find(SortedSet<string> topics, Instant deadline)
    {
        _watched.Clear();
        foreach (var topic in topics)
        {
            cluster.Metadata.MarkUsed(topic, cluster.Shard.Now);
        }
        while (!AreKnown(topics) && await cluster.Refresh(deadline) && !cluster.IsClosed)
        {
        }
        var sizes = new SortedDictionary<string, int>(StringComparer.Ordinal);
        foreach (var topic in topics)
        {
            _watched[topic] = SizeOf(topic) ?? 0;
            if (_watched[topic] > 0)
            {
                sizes.Add(topic, _watched[topic]);
            }
        }
        return sizes;
    }

    public void Forget() => _watched.Clear();

    /// <summary>
    /// True if a watched topic was created, deleted or expanded since <see cref="Find"/>. Starts a metadata
    /// refresh if the cache is old or a topic is missing.
    /// </summary>
    public bool HaveChanged()
    {
        var haveChanged = false;
        var isMissing = false;
        foreach (var (topic, before) in _watched)
        {
            _ = cluster.KnownLeader(new TopicPartition(topic, 0));
            haveChanged |= SizeOf(topic) is { } now && now != before;
            isMissing |= before == 0;
        }
        if (isMissing)
        {
            _ = cluster.Refresh(cluster.Shard.Now);
        }
        return haveChanged;
    }

    private bool AreKnown(SortedSet<string> topics)
    {
        foreach (var topic in topics)
        {
            if (SizeOf(topic) is null)
            {
                return false;
            }
        }
        return true;
    }

    /// <summary>Returns the partition count: 0 if the topic does not exist, null if unknown.</summary>
    private int? SizeOf(string topic)
    {
        var known = cluster.Metadata.TopicOf(topic);
        return known.IsFound ? known.Topic.PartitionCount : known.Topic is null ? null : 0;
    }
}
