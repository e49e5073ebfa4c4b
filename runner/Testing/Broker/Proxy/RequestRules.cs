using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Net.Sockets;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Testing;

/// <summary>The rules of one test cluster, oldest first. Thread-safe.</summary>
internal sealed class RequestRules
{
    /// <summary>The client.id of the test's own requests, to which no rule applies.</summary>
    public const string OwnClientId = "testbed-test-cluster";

    private readonly ConcurrentQueue<RequestRule> _rules = new();
    private readonly ConcurrentDictionary<Uuid, string?> _names = new();    // of topics

    /// <summary>Gets a client's socket and the broker's id. Returns null to leave the client alone.</summary>
    public Func<Socket, int, IConnectionTap?> Tap { get; init; } = static (_, _) => null;

    /// <summary>Whether no rule applies to the client with this id.</summary>
    public Func<string?, bool> IsExempt { get; init; } = static id => id == OwnClientId;

    public RequestRule Add(RequestRule rule)
    {
        _rules.Enqueue(rule);
        return rule;
    }

    public void Clear() => _rules.Clear();

    /// <summary>Notes each topic's name and id, because newer request versions have only the id.</summary>
    public void Learn(MetadataResponse metadata) =>
        metadata.Topics.ForEach(topic => _names[topic.TopicId] = topic.Name);

    /// <summary>
    /// Returns the name of a topic that a message names in either way; null if it is unknown.
    /// </summary>
    public string? NameOf(string? name, Uuid id) =>
        string.IsNullOrEmpty(name) ? _names.GetValueOrDefault(id) : name;

    public TopicPartition PartitionOf(NamedPartition partition) =>
        new(NameOf(partition.Topic, partition.TopicId) ?? "", partition.Index);

    public IEnumerable<TopicPartition> PartitionsOf(IRequest request) =>
        RequestPartitions.Of(request).Select(PartitionOf);

    /// <summary>Returns the effect of the oldest matching rule. Rules that only count all see it.</summary>
    public RuleEffect? Match(IRequest request, string? clientId, int broker)
    {
        if (_rules.IsEmpty || IsExempt(clientId))
        {
            return null;
        }
        var topics = RequestTopics.Of(request).Select(topic => NameOf(topic.Name, topic.Id));
        var seen = new SeenRequest(request.ApiKey, clientId, broker, [.. topics], [.. PartitionsOf(request)]);
        RuleEffect? effect = null;
        foreach (var rule in _rules)
        {
            rule.Tally(seen);
            effect ??= rule.Apply(seen);
        }
        return effect;
    }

    /// <summary>Describes the faults that have hit nothing, which often name the wrong topic.</summary>
    public IEnumerable<string> DescribeUnused() =>
        _rules.Select(static rule => rule.DescribeIfUnused()).OfType<string>();
}
