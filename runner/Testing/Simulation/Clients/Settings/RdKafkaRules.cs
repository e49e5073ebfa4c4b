using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Confluent.Kafka;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>The names of librdkafka's settings, and the values that each accepts.</summary>
internal static class RdKafkaRules
{
    private const string TopicPrefix = "topic.";    // librdkafka allows it before the settings of topics
    private const int HourMs = 3_600_000;
    private const int DayMs = 24 * HourMs;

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

    /// <summary>The numbers whose range is not 0 to int.MaxValue, or that no config class has.</summary>
    private static readonly (int Least, int Most, string Names)[] Ranges =
    [
        (-1, 12, "compression.level"),
        (-1, HourMs, "topic.metadata.refresh.interval.ms"),
        (-1, DayMs, "offset.store.sync.interval.ms"),
        (0, 7, "log_level"),
        (0, 128, "internal.termination.signal"),
        (0, 1_000, "topic.metadata.refresh.fast.cnt"),
        (0, 300_000, "fetch.wait.max.ms fetch.queue.backoff.ms fetch.error.backoff.ms"),
        (0, 900_000, "linger.ms sticky.partitioning.linger.ms"),
        (0, 1_000_000, "socket.max.fails consume.callback.max.messages"),
        (0, HourMs, "topic.metadata.propagation.max.ms"),
        (0, HourMs, "reconnect.backoff.ms reconnect.backoff.max.ms reconnect.backoff.jitter.ms"),
        (0, DayMs, "broker.address.ttl statistics.interval.ms auto.commit.interval.ms"),
        (0, 100_000_000, "socket.send.buffer.bytes socket.receive.buffer.bytes"),
        (0, 7 * DayMs, "api.version.fallback.ms"),
        (0, 1_000_000_000, "message.copy.max.bytes"),
        (0, int.MaxValue - 512, "fetch.max.bytes"),
        (1, 10_000, "dotnet.cancellation.delay.max.ms"),
        (1, 60_000, "topic.metadata.refresh.fast.interval.ms socket.blocking.max.ms"),
        (1, 300_000, "api.version.request.timeout.ms retry.backoff.ms retry.backoff.max.ms"),
        (1, 900_000, "request.timeout.ms"),
        (1, 1_000_000, "max.in.flight queue.buffering.backpressure.threshold batch.num.messages"),
        (1, int.MaxValue / 1_024, "queued.max.messages.kbytes"),
        (1, HourMs, "session.timeout.ms heartbeat.interval.ms coordinator.query.interval.ms"),
        (1, 10_000_000, "queued.min.messages"),
        (1, DayMs, "metadata.max.age.ms max.poll.interval.ms"),
        (1, 1_000_000_000, "max.partition.fetch.bytes"),
        (1, int.MaxValue, "queue.buffering.max.kbytes batch.size max.poll.records"),
        (10, 300_000, "socket.timeout.ms"),
        (1_000, 1_000_000_000, "message.max.bytes"),
        (1_000, int.MaxValue, "receive.message.max.bytes socket.connection.setup.timeout.ms"),
        (1_000, int.MaxValue, "transaction.timeout.ms"),
    ];

    private static readonly Rule Anything = new("any text", static _ => true);
    private static readonly Rule Flag = OneOf("true", "false", "t", "f", "1", "0");
    private static readonly Dictionary<string, Rule> Rules = AllRules();

    /// <summary>Checks one entry of a configuration, and returns its main name.</summary>
    /// <exception cref="InvalidOperationException">The name is unknown.</exception>
    /// <exception cref="ArgumentException">The value is invalid.</exception>
    public static string Check(string given, string? value)
    {
        ArgumentNullException.ThrowIfNull(value, given);
        var plain = given.StartsWith(TopicPrefix, StringComparison.Ordinal) && !Rules.ContainsKey(given)
            ? given[TopicPrefix.Length..]
            : given;
        var name = Aliases.GetValueOrDefault(plain, plain);
        return !Rules.TryGetValue(name, out var rule) ? throw Unknown(given)
            : rule.Accepts(value) ? name
            : throw Refusal(given, value, $"\"{value}\" is no valid value for {given}. Use {rule.Words}.");
    }

    public static InvalidOperationException Unknown(string name) =>
        new($"No such configuration property: \"{name}\"");

    /// <summary>Confluent.Kafka reads its own settings itself, and throws other exceptions.</summary>
    private static Exception Refusal(string name, string value, string words) => name.Split('.') switch
    {
        ["dotnet", "producer", ..] => new FormatException(words),
        ["dotnet", ..] when int.TryParse(value, out _) => new ArgumentOutOfRangeException(name, words),
        _ => new ArgumentException(words, name),
    };

    private static Dictionary<string, Rule> AllRules()
    {
        var rules = new Dictionary<string, Rule>();
        AddProperties<ConsumerConfig>(rules);
        AddProperties<ProducerConfig>(rules);
        Array.ForEach(Ranges, range => Add(Between(range.Least, range.Most), range.Names));
        Add(Flag, "delivery.report.only.error auto.commit.enable log.connection.close produce.offset.report");
        Add(Anything, "client.software.name client.software.version builtin.features offset.store.path");
        Add(Anything, "sasl.mechanism");
        Add(OneOf("fifo", "lifo"), "queuing.strategy");
        Add(OneOf("none", "file", "broker"), "offset.store.method");
        Add(OneOf("earliest smallest beginning latest largest end error".Split(' ')), "auto.offset.reset");
        Add(OneOf("all", "-1", "0", "1"), "acks");
        Add(Anything, "partition.assignment.strategy");
        Add(
            OneOf("random consistent consistent_random murmur2 murmur2_random fnv1a fnv1a_random".Split(' ')),
            "partitioner");
        return rules;

        void Add(Rule rule, string names) => Array.ForEach(names.Split(' '), name => rules[name] = rule);
    }

    /// <summary>
    /// Sets each property of a config class, to learn the name and the words that it writes.
    /// </summary>
    private static void AddProperties<T>(Dictionary<string, Rule> rules)
        where T : ClientConfig, new()
    {
        foreach (var property in typeof(T).GetProperties().Where(static one => one.CanWrite))
        {
            var type = Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType;
            var values = type.IsEnum ? Enum.GetValues(type).Cast<object?>()
                : [type == typeof(string) ? "" : Activator.CreateInstance(type)];
            var entries = values.SelectMany(value =>
            {
                var config = new T();
                property.SetValue(config, value);
                return config;
            }).ToList();
            rules[entries[0].Key] = type.IsEnum ? OneOf([.. entries.Select(static one => one.Value)])
                : type == typeof(string) ? Anything
                : type == typeof(bool) ? Flag
                : Between(0, int.MaxValue);
        }
    }

    private static Rule OneOf(params string[] words) => new(
        $"one of {string.Join(", ", words)}",
        text => words.Contains(text, StringComparer.OrdinalIgnoreCase));

    private static Rule Between(int least, int most) => new(
        $"a number from {least} to {most}",
        text => double.TryParse(text, CultureInfo.InvariantCulture, out var value) && value >= least
            && value <= most);

    private sealed record Rule(string Words, Predicate<string> Accepts);
}
