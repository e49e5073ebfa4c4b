using System;
using System.Collections.Generic;
using System.Globalization;
using System.Threading;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Testing;

/// <summary>
/// Changes how brokers treat some requests. Name the conditions first, then an effect, then optionally
/// <see cref="Times"/>. The rule is active from its first effect on.
/// </summary>
public sealed class RequestRule
{
    private readonly Lock _lock = new();
    private readonly ApiKey _api;
    private readonly BrokerIds _brokers;
    private RuleEffect? _effect;
    private bool _onlyCounts;
    private string? _topic;
    private TopicPartition? _partition;
    private string? _clientId;
    private int? _broker;
    private int _skipCount;
    private int _countMax = int.MaxValue;
    private int _count;

    internal RequestRule(ApiKey api, BrokerIds brokers) => (_api, _brokers) = (api, brokers);

    /// <summary>The number of requests that the rule has been applied to.</summary>
    public int Count => Volatile.Read(ref _count);

    /// <summary>Matches only requests that name this topic. The effect hits the whole request.</summary>
    public RequestRule ForTopic(string topic) => RequestTopics.AreNamedBy(_api)
        ? Change(() => _topic = topic)
        : throw new TestClusterException($"Rules cannot match {_api} requests by topic; use FromClient.");

    /// <summary>
    /// Matches only requests that name this partition. An <see cref="Answer(int)"/> hits only that partition,
    /// and the broker handles the request's other partitions.
    /// </summary>
    public RequestRule ForPartition(string topic, int partition) => RequestPartitions.AreNamedBy(_api)
        ? Change(() => _partition = new(topic, NotNegative(partition)))
        : throw new TestClusterException($"Rules can match only {RequestPartitions.Apis} by partition.");

    /// <summary>Matches only requests with this client.id.</summary>
    public RequestRule FromClient(string clientId) => Change(() => _clientId = clientId);

    /// <summary>Matches only requests that this broker receives.</summary>
    public RequestRule AtBroker(int broker) => _brokers.Contains(broker)
        ? Change(() => _broker = broker)
        : throw new ArgumentOutOfRangeException(
            nameof(broker), broker, $"The brokers of this cluster have {_brokers}.");

    /// <summary>Lets this many matching requests pass first.</summary>
    public RequestRule After(int count) => Change(() => _skipCount = NotNegative(count));

    /// <summary>Applies the rule to at most this many requests. The default is no limit.</summary>
    public RequestRule Times(int count) => Change(() => _countMax = NotNegative(count));

    /// <summary>Responds with an error. The broker never sees the request.</summary>
    /// <typeparam name="TCode">Any enum with Kafka's numbers, such as Confluent.Kafka.ErrorCode.</typeparam>
    public RequestRule Answer<TCode>(TCode error)
        where TCode : struct, Enum => Answer(Convert.ToInt32(error, CultureInfo.InvariantCulture));

    /// <summary>Responds with the error that has this number in Kafka's protocol.</summary>
    public RequestRule Answer(int error)
    {
        if (error is < -1 or 0 or > short.MaxValue)
        {
            throw new TestClusterException($"{error} is not an error that a broker can send.");
        }
        return Affect(effect => effect with { Error = (ErrorCode)error });
    }

    /// <summary>Holds the request back before the broker or another effect handles it.</summary>
    public RequestRule Delay(TimeSpan delay)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(delay, TimeSpan.Zero);
        return Affect(effect => effect with { Delay = delay });
    }

    /// <summary>Closes the connection. The broker never sees the request.</summary>
    public RequestRule LoseRequest() => Affect(static effect => effect with { LosesRequest = true });

    /// <summary>Lets the broker carry the request out, and then closes the connection.</summary>
    public RequestRule LoseResponse() => Affect(static effect => effect with { LosesResponse = true });

    /// <summary>Only counts the matching requests, also those that another rule hits.</summary>
    public RequestRule CountOnly() =>
        Change(() => _onlyCounts = _effect is null ? true : throw CountsAndAffects());

    /// <summary>Ends the rule.</summary>
    public void Remove() => Times(0);

    /// <summary>Counts a matching request if the rule has an effect. Returns that effect, or null.</summary>
    internal RuleEffect? Apply(SeenRequest request)
    {
        lock (_lock)
        {
            return _effect is not null && Take(request) ? _effect with { Partition = _partition } : null;
        }
    }

    /// <summary>Counts a matching request if the rule only counts.</summary>
    internal void Tally(SeenRequest request)
    {
        lock (_lock)
        {
            if (_onlyCounts)
            {
                Take(request);
            }
        }
    }

    internal string? DescribeIfUnused()
    {
        lock (_lock)
        {
            var subject = _partition?.ToString() ?? _topic;
            var conditions = (subject is null ? "" : $" for {subject}")
                + (_clientId is null ? "" : $" of the client {_clientId}")
                + (_broker is null ? "" : $" at broker {_broker}");
            return _count > 0 || _onlyCounts ? null : $"the rule on {_api}{conditions} has hit no request";
        }
    }

    private static TestClusterException CountsAndAffects() =>
        new("A rule that only counts cannot have an effect. Each other rule has a count too.");

    private static int NotNegative(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        return count;
    }

    private bool Take(SeenRequest request)
    {
        if (request.Api != _api || _count >= _countMax
            || (_clientId ?? request.ClientId) != request.ClientId
            || (_broker ?? request.Broker) != request.Broker
            || (_topic is not null && !request.Topics.Contains(_topic))
            || (_partition is { } partition && !request.Partitions.Contains(partition)))
        {
            return false;
        }
        if (_skipCount > 0)
        {
            _skipCount--;
            return false;
        }
        _count++;
        return true;
    }

    private RequestRule Affect(Func<RuleEffect, RuleEffect> change) =>
        Change(() => _effect = _onlyCounts ? throw CountsAndAffects() : change(_effect ?? new RuleEffect()));

    private RequestRule Change(Action change)
    {
        lock (_lock)
        {
            change();
        }
        return this;
    }
}

/// <summary>The facts of a request that a rule's conditions can name.</summary>
internal sealed record SeenRequest(
    ApiKey Api, string? ClientId, int Broker, List<string?> Topics, List<TopicPartition> Partitions);
