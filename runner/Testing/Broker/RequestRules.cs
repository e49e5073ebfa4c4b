using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Testing;

/// <summary>The rules of one test cluster, oldest first. Thread-safe.</summary>
internal sealed class RequestRules
{
    private readonly ConcurrentQueue<RequestRule> _rules = new();
    private readonly ConcurrentDictionary<Uuid, string?> _names = new();    // of topics

    public RequestRule Add(RequestRule rule)
    {
        _rules.Enqueue(rule);
        return rule;
    }

    /// <summary>Notes each topic's name and id, because newer request versions have only the id.</summary>
    public void Learn(MetadataResponse metadata) =>
        metadata.Topics.ForEach(topic => _names[topic.TopicId] = topic.Name);

    public RuleEffect? Match(IRequest request, string? clientId, int broker)
    {
        var topics = RequestTopics.Of(request)
            .Select(
                topic => string.IsNullOrEmpty(topic.Name) ? _names.GetValueOrDefault(topic.Id) : topic.Name);
        return clientId == TestAdmin.ClientId
            ? null
            : _rules.Select(rule => rule.Apply(request.ApiKey, topics, clientId, broker))
                .FirstOrDefault(static effect => effect is not null);
    }
}
