using System;
using System.Collections.Generic;
using System.Diagnostics.CodeAnalysis;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// Caches the brokers of the cluster and the topics that this client uses. Metadata requests are numbered, so
/// that a topic marked stale becomes fresh only through a request that was created afterwards.
/// </summary>
public sealed class MetadataCache
{
    private readonly SortedDictionary<int, NetworkAddress> _brokers = [];
    private readonly Dictionary<string, TopicMetadata> _topics = new(StringComparer.Ordinal);
    private readonly TopicUses _uses = new();
    private long _requestCount;

    /// <summary>The cluster id; empty until a broker has reported it.</summary>
    public string ClusterId { get; private set; } = "";

    /// <summary>The broker that accepts controller requests; None until known.</summary>
    public NodeId Controller { get; private set; } = NodeId.None;

    /// <summary>When the last Metadata response arrived; null before the first.</summary>
    public Instant? UpdatedAt { get; private set; }

    /// <summary>Addresses of the brokers by node id.</summary>
    public SortedDictionary<int, NetworkAddress> Brokers => _brokers;

    public bool TryAddress(NodeId node, out NetworkAddress address) =>
        _brokers.TryGetValue(node.Value, out address);

    /// <summary>Gets the cached topic, even if it is stale.</summary>
    public bool TryTopic(string name, [NotNullWhen(true)] out TopicMetadata? topic) =>
        _topics.TryGetValue(name, out topic);

    /// <summary>
    /// Returns the cached topic. If it is not cached or is stale, returns LEADER_NOT_AVAILABLE without a
    /// topic, and the caller should refresh.
    /// </summary>
    public TopicLookup TopicOf(string name)
    {
        var isKnown = _topics.TryGetValue(name, out var topic) && !topic.IsStale;
        return isKnown
            ? new TopicLookup(topic!.Error, topic)
            : new TopicLookup(ErrorCode.LeaderNotAvailable, null);
    }

    /// <summary>Returns the cached leader. Reports errors like <see cref="TopicOf"/>.</summary>
    public LeaderLookup LeaderOf(TopicPartition partition)
    {
        var topic = TopicOf(partition.Topic);
        if (!topic.IsFound)
        {
            return LeaderLookup.Failed(topic.Error);
        }
        if (!topic.Topic.TryPartition(partition.Partition, out var known))
        {
            return LeaderLookup.Failed(ErrorCode.UnknownTopicOrPartition);
        }
        return _brokers.ContainsKey(known.Leader.Value)
            ? new LeaderLookup(ErrorCode.None, new PartitionLeader(known.Leader, known.Epoch, topic.Topic.Id))
            : LeaderLookup.Failed(ErrorCode.LeaderNotAvailable);
    }

    /// <summary>
    /// Invalidates the cached topic until the next refresh, because it has caused an error.
    /// </summary>
    internal void MarkStale(string topic)
    {
        if (_topics.TryGetValue(topic, out var known))
        {
            known.MarkStale(_requestCount);
        }
    }

    /// <summary>
    /// Records a use of the topic, so that Metadata requests include it until it becomes idle. A missing
    /// topic may be auto-created if <paramref name="mayCreate"/> is true.
    /// </summary>
    internal void MarkUsed(string topic, Instant now, bool mayCreate = true) =>
        _uses.Add(topic, now, mayCreate && !TopicOf(topic).IsFound);

    /// <summary>Removes the topics last used before <paramref name="usedBefore"/>.</summary>
    internal void DropIdle(Instant usedBefore) =>
        _uses.DropIdle(usedBefore).ForEach(topic => _topics.Remove(topic));

    /// <summary>The number of topics in use.</summary>
    internal int UsedCount => _uses.Topics.Count;

    /// <summary>Returns the topics that are known to be missing and may be auto-created.</summary>
    internal List<string> MissingTopics() => _uses.Missed().FindAll(
        topic => _topics.GetValueOrDefault(topic)?.Error == ErrorCode.UnknownTopicOrPartition);

    /// <summary>
    /// Builds a request without auto-creation for the topics in use, other than <paramref name="except"/>.
    /// </summary>
    internal MetadataRequest NewRequest(List<string> except, out long number) =>
        NewRequest([.. _uses.Topics.Where(topic => !except.Contains(topic))], mayCreate: false, out number);

    /// <summary>Builds a request that lets the broker auto-create these topics.</summary>
    internal MetadataRequest NewCreateRequest(List<string> missing, out long number)
    {
        missing.ForEach(_uses.OnFound);
        return NewRequest(missing, mayCreate: true, out number);
    }

    /// <summary>
    /// Updates the cache from a response. Returns false if the response did not help: a stale topic is
    /// unchanged, or a topic has an error or lacks a leader.
    /// </summary>
    internal bool Apply(MetadataResponse response, long number, Instant now)
    {
        UpdatedAt = now;
        ClusterId = response.ClusterId ?? "";
        Controller = new NodeId(response.ControllerId);
        _brokers.Clear();
        foreach (var broker in response.Brokers)
        {
            _brokers[broker.NodeId] = new NetworkAddress(broker.Host, broker.Port);
        }
        var isUseful = true;
        foreach (var topic in response.Topics)
        {
            if (topic.Name is { } name)
            {
                var before = _topics.GetValueOrDefault(name);
                var received = new TopicMetadata(name, topic, before, number);
                isUseful &= received.HasAllLeaders
                    && (before is not { IsStale: true } || received.IsNewerThan(before));
                _topics[name] = received;
                if (received.Error == ErrorCode.None)
                {
                    _uses.OnFound(name);
                }
            }
        }
        return isUseful;
    }

    /// <summary>Drops the known brokers after REBOOTSTRAP_REQUIRED.</summary>
    internal void ForgetBrokers() => _brokers.Clear();

    private MetadataRequest NewRequest(List<string> topics, bool mayCreate, out long number)
    {
        number = ++_requestCount;
        var request = new MetadataRequest { Topics = [], AllowAutoTopicCreation = mayCreate };
        foreach (var topic in topics)
        {
            request.Topics.Add(new MetadataRequestTopic { Name = topic });
        }
        return request;
    }

    /// <summary>
    /// Applies the leader hint from a former leader's response (KIP-951). Returns false if the hint is not
    /// newer than the cache, or the partition or the leader's address is unknown.
    /// </summary>
    internal bool TryLearnLeader(
        TopicPartition partition, NodeId leader, LeaderEpoch epoch, NetworkAddress? address)
    {
        if (!_topics.TryGetValue(partition.Topic, out var topic)
            || !topic.TryPartition(partition.Partition, out var known)
            || epoch <= known.Epoch)
        {
            return false;
        }
        if (address is { } at)
        {
            _brokers[leader.Value] = at;
        }
        topic.Put(known with { Leader = leader, Epoch = epoch, Error = ErrorCode.None });
        return _brokers.ContainsKey(leader.Value);
    }
}

/// <summary>The metadata of a topic, or the error of looking it up.</summary>
public readonly record struct TopicLookup(ErrorCode Error, TopicMetadata? Topic)
{
    [MemberNotNullWhen(true, nameof(Topic))]
    public bool IsFound => Error == ErrorCode.None && Topic is not null;
}

/// <summary>The leader of a partition, or why none is known.</summary>
public readonly record struct LeaderLookup(ErrorCode Error, PartitionLeader Leader)
{
    public bool IsFound => Error == ErrorCode.None;

    internal static LeaderLookup Failed(ErrorCode error) =>
        new(error, new PartitionLeader(NodeId.None, LeaderEpoch.None, Uuid.Zero));
}

/// <summary>
/// The leader of a partition, as cached by this client. The topic id is zero if the broker reports none.
/// </summary>
public readonly record struct PartitionLeader(NodeId Node, LeaderEpoch Epoch, Uuid TopicId);
