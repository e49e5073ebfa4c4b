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
    private readonly ConcurrentQueue<RequestRule> _rules = new();
    private readonly ConcurrentDictionary<Uuid, string?> _names = new();    // of topics

    /// <inheritdoc cref="ClusterWiring.Tap"/>
    public Func<Socket, int, IConnectionTap?> Tap { get; init; } = static (_, _) => null;

    /// <summary>Whether no rule applies to the client with this id.</summary>
    public Func<string?, bool> IsExempt { get; init; } = static id => id == TestAdmin.ClientId;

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

    public RuleEffect? Match(IRequest request, string? clientId, int broker)
    {
        var topics = RequestTopics.Of(request).Select(topic => NameOf(topic.Name, topic.Id));
        return IsExempt(clientId)
            ? null
            : _rules.Select(rule => rule.Apply(request.ApiKey, topics, clientId, broker))
                .FirstOrDefault(static effect => effect is not null);
    }
}
