using System.Collections.Generic;
using Confluent.Kafka;
using Confluent.Kafka.SyncOverAsync;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>
/// Builds a simulated consumer from the handlers and deserializers that the service has set.
/// </summary>
internal sealed class SimulatedConsumerBuilder<TKey, TValue>(
    ProcessHost host, IEnumerable<KeyValuePair<string, string>> config)
    : ConsumerBuilder<TKey, TValue>(config)
{
    /// <inheritdoc cref="ClientLink.IsOfProgram"/>
    public bool IsOfProgram { get; init; }

    public override IConsumer<TKey, TValue> Build()
    {
        host.Process.Enter();
        var keys = Choose(KeyDeserializer, MessageComponentType.Key);
        var values = Choose(ValueDeserializer, MessageComponentType.Value);
        var given = new RdKafkaSettings(Config, ClientKind.Consumer);
        var settings = new RdKafkaConsumerSettings(given);
        var link = new ClientLink(host, given, IsOfProgram);
        IConsumer<TKey, TValue> consumer = null!;
        var handlers = new ConsumerHandlers(
            PartitionsAssignedHandler is { } assigned ? partitions => assigned(consumer, partitions) : null,
            PartitionsRevokedHandler is { } revoked ? positions => revoked(consumer, positions) : null,
            PartitionsLostHandler is { } lost ? positions => lost(consumer, positions) : null,
            OffsetsCommittedHandler is { } committed ? offsets => committed(consumer, offsets) : null,
            RevokedOrLostHandlerIsFunc);
        consumer =
            new SimulatedConsumer<TKey, TValue>(new ConsumerSession(link, settings, handlers), keys, values);
        link.Notices.Start(consumer, ErrorHandler, LogHandler, StatisticsHandler);
        link.Login.Start(consumer, OAuthBearerTokenRefreshHandler);
        keys.Attach(link);
        values.Attach(link);
        return consumer;
    }

    private PartReader<T> Choose<T>(IDeserializer<T>? given, MessageComponentType part)
    {
        var (builders, isKey) = (new SerdeBuilders(this, Config), part == MessageComponentType.Key);
        var built = builders.Build<IDeserializer<T>>($"{part}DeserializerBuilder", part)
            ?? builders.Build<IAsyncDeserializer<T>>($"Async{part}DeserializerBuilder", part)
                ?.AsSyncOverAsync();
        return new(
            built ?? given ?? Formats.Deserializer<T>(allowsJson: !IsOfProgram), isKey, built is not null);
    }
}
