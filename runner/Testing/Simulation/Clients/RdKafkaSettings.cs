using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Confluent.Kafka;
using Testbed.Client;
using Testbed.Foundation;

namespace Testbed.Testing.Simulation;

/// <summary>Reads a client's configuration with the names, aliases and checks of librdkafka.</summary>
internal sealed class RdKafkaSettings
{
    private const string TopicPrefix = "topic.";    // librdkafka allows it before the settings of topics

    /// <summary>Maps each alias to the name that Confluent's config classes use.</summary>
    private static readonly Dictionary<string, string> Aliases = new()
    {
        ["metadata.broker.list"] = "bootstrap.servers",
        ["request.required.acks"] = "acks",
        ["queue.buffering.max.ms"] = "linger.ms",
        ["retries"] = "message.send.max.retries",
        ["compression.codec"] = "compression.type",
        ["delivery.timeout.ms"] = "message.timeout.ms",
        ["max.in.flight.requests.per.connection"] = "max.in.flight",
        ["fetch.message.max.bytes"] = "max.partition.fetch.bytes",
        ["sasl.mechanisms"] = "sasl.mechanism",
    };

    private static readonly HashSet<string> Known =
    [
        .. NamesOf<ConsumerConfig>(), .. NamesOf<ProducerConfig>(), "dotnet.cancellation.delay.max.ms",
        "delivery.report.only.error", "auto.commit.enable", "log_level", "queuing.strategy",
        "client.software.name", "client.software.version", "log.connection.close", "builtin.features",
        "offset.store.method", "offset.store.path", "offset.store.sync.interval.ms", "socket.blocking.max.ms",
        "consume.callback.max.messages", "reconnect.backoff.jitter.ms", "produce.offset.report",
    ];

    private readonly Dictionary<string, string> _values = [];

    /// <param name="config">The entries that the service has given.</param>
    /// <param name="ignoresUnknown">True if a serializer's builder may have settings of its own.</param>
    /// <exception cref="InvalidOperationException">A name is unknown.</exception>
    public RdKafkaSettings(IEnumerable<KeyValuePair<string, string>> config, bool ignoresUnknown = false)
    {
        foreach (var (given, value) in config)
        {
            var plain = given.StartsWith(TopicPrefix, StringComparison.Ordinal) && !Known.Contains(given)
                ? given[TopicPrefix.Length..]
                : given;
            var name = Aliases.GetValueOrDefault(plain, plain);
            _values[name] = ignoresUnknown || Known.Contains(name)
                ? value ?? throw new ArgumentNullException(nameof(config), $"{given} must not be null")
                : throw new InvalidOperationException($"No such configuration property: \"{given}\"");
        }
    }

    public string? Text(string name) => _values.GetValueOrDefault(name);

    /// <summary>Reads a list of field names, "all" by default. Returns whether it selects a field.</summary>
    public Predicate<string> Fields(string name)
    {
        var fields = (Text(name) ?? "all").Split(',', StringSplitOptions.TrimEntries);
        return field => fields is ["all"] || fields.Contains(field);
    }

    public bool Flag(string name, bool byDefault) => Choice(name, byDefault, ("true", true), ("false", false),
        ("1", true), ("0", false), ("t", true), ("f", false));

    /// <exception cref="ArgumentException">The value is no number in the range.</exception>
    public int Number(string name, int byDefault, int least = 0, int most = int.MaxValue) =>
        Text(name) is not { } text ? byDefault
        : double.TryParse(text, CultureInfo.InvariantCulture, out var value) && value >= least
            && value <= most
            ? (int)Math.Ceiling(value)
            : throw new ArgumentException(
                $"Configuration property \"{name}\" value {text} is outside allowed range {least}..{most}",
                name);

    /// <exception cref="ArgumentException">The value is none of the choices.</exception>
    public T Choice<T>(string name, T byDefault, params (string Word, T Value)[] choices)
    {
        var text = Text(name);
        var index =
            Array.FindIndex(choices, one => one.Word.Equals(text, StringComparison.OrdinalIgnoreCase));
        return text is null ? byDefault
            : index >= 0 ? choices[index].Value
            : throw new ArgumentException($"Invalid value \"{text}\" for the property \"{name}\"", name);
    }

    public ClusterOptions Cluster(IReadOnlyList<NetworkAddress> bootstrap, bool createsTopics) => new()
    {
        Bootstrap = bootstrap,
        AllowAutoTopicCreation = Flag("allow.auto.create.topics", createsTopics),
        RequestTimeoutMs = Number("socket.timeout.ms", 60_000, 10, 300_000),
        RetryBackoffMs = Number("retry.backoff.ms", 100, 1, 300_000),
        RetryBackoffMaxMs =
            Math.Max(Number("retry.backoff.max.ms", 1_000, 1), Number("retry.backoff.ms", 100)),
        MetadataMaxAgeMs = Number("topic.metadata.refresh.interval.ms", 300_000, -1) is > 0 and var ms
            ? ms
            : 900_000,
        Connections = new ConnectionOptions { ClientId = Text("client.id") ?? "rdkafka" },
    };

    /// <summary>Sets each property of a config class, to learn the names that it writes.</summary>
    private static IEnumerable<string> NamesOf<T>()
        where T : ClientConfig, new()
    {
        var config = new T();
        foreach (var property in typeof(T).GetProperties().Where(static one => one.CanWrite))
        {
            if (Nullable.GetUnderlyingType(property.PropertyType) is { } type)
            {
                property.SetValue(
                    config, type.IsEnum ? Enum.GetValues(type).GetValue(0) : Activator.CreateInstance(type));
            }
            else if (property.PropertyType == typeof(string))
            {
                property.SetValue(config, "");
            }
        }
        return config.Select(static entry => entry.Key);
    }
}
