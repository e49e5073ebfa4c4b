using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>A client's configuration, checked by <see cref="RdKafkaRules"/>.</summary>
internal sealed class RdKafkaSettings
{
    private readonly Dictionary<string, string> _values = [];

    public RdKafkaSettings(IEnumerable<KeyValuePair<string, string>> config, ClientKind kind)
    {
        (Given, Kind) = (config.ToList(), kind);
        foreach (var (name, value) in Given)
        {
            if (name.Split('.') is ["dotnet", ("producer" or "consumer") and var owner, ..]
                && !owner.Equals($"{kind}", StringComparison.OrdinalIgnoreCase))
            {
                throw kind == ClientKind.Admin
                    ? new ArgumentException($"{name} is no setting of an admin client.", nameof(config))
                    : RdKafkaRules.Unknown(name);
            }
            _values[RdKafkaRules.Check(name, value)] = value;
        }
        Require(
            Number("reconnect.backoff.max.ms", 10_000) >= Number("reconnect.backoff.ms", 100),
            "`reconnect.backoff.max.ms` must be >= `reconnect.backoff.ms`");
    }

    public IReadOnlyList<KeyValuePair<string, string>> Given { get; }

    public ClientKind Kind { get; }

    /// <summary>How long a client waits for a topic that does not exist.</summary>
    public int TopicWaitMs => Number("topic.metadata.propagation.max.ms", 30_000);

    /// <summary>Refuses settings that contradict each other.</summary>
    public static void Require(bool condition, string rule)
    {
        if (!condition)
        {
            throw new InvalidOperationException(rule);
        }
    }

    public string? Text(string name) => _values.GetValueOrDefault(name);

    /// <summary>Returns a choice in lower case.</summary>
    public string? Word(string name) => Text(name)?.ToLowerInvariant();

    public bool Flag(string name, bool byDefault) =>
        Word(name) is { } word ? word is "true" or "t" or "1" : byDefault;

    public int Number(string name, int byDefault) =>
        Text(name) is { } text
            ? (int)Math.Ceiling(double.Parse(text, CultureInfo.InvariantCulture))
            : byDefault;

    /// <summary>Reads a list of field names, "all" by default. Returns whether it selects a field.</summary>
    public Predicate<string> Fields(string name, params string[] known)
    {
        var fields = (Text(name) ?? "all").Split(',', StringSplitOptions.TrimEntries);
        return fields is ["all" or "none"] || !fields.Except(known).Any()
            ? field => fields is ["all"] || fields.Contains(field)
            : throw new ArgumentException($"Use all, none, or a list of {string.Join(", ", known)}.", name);
    }

    public ClusterOptions Cluster(IReadOnlyList<NetworkAddress> bootstrap, ConnectionOptions hooks) => new()
    {
        Bootstrap = bootstrap,
        AllowAutoTopicCreation = Flag("allow.auto.create.topics", Kind != ClientKind.Consumer),
        RequestTimeoutMs = Number("socket.timeout.ms", 60_000),
        RetryBackoffMs = Number("retry.backoff.ms", 100),
        RetryBackoffMaxMs = Math.Max(Number("retry.backoff.max.ms", 1_000), Number("retry.backoff.ms", 100)),
        MetadataMaxAgeMs = Number("topic.metadata.refresh.interval.ms", 300_000) is > 0 and var ms
            ? ms
            : 900_000,
        Connections = hooks with { ClientId = Text("client.id") ?? "rdkafka" },
    };
}

/// <summary>The three interfaces of Confluent.Kafka.</summary>
internal enum ClientKind
{
    Consumer,
    Producer,
    Admin,
}
