using System;
using System.Collections.Generic;
using Confluent.Kafka;

namespace Testbed.Testing.Simulation;

/// <summary>
/// Builds a simulated consumer from the handlers and deserializers that the service has set.
/// </summary>
internal sealed class SimulatedConsumerBuilder<TKey, TValue>(
    ServiceHost host,
    IEnumerable<KeyValuePair<string, string>> config) : ConsumerBuilder<TKey,
    TValue>(config)
{
    public override IConsumer<TKey, TValue> Build()
    {
        host.Process.Enter();
        var keys = Choose(KeyDeserializer, KeyDeserializerBuilder, AsyncKeyDeserializerBuilder, isKey: true);
        var values =
            Choose(ValueDeserializer, ValueDeserializerBuilder, AsyncValueDeserializerBuilder, isKey: false);
        var hasFormatSettings =
            (KeyDeserializerBuilder ?? ValueDeserializerBuilder ?? AsyncKeyDeserializerBuilder
            ?? (object?)AsyncValueDeserializerBuilder) is not null;
        var settings = new RdKafkaSettings(Config, ignoresUnknown: hasFormatSettings);
        var (assigned, revoked, committed) =
            (PartitionsAssignedHandler, PartitionsRevokedHandler, OffsetsCommittedHandler);
        var lost = PartitionsLostHandler ?? revoked;
        SimulatedConsumer<TKey, TValue> consumer = null!;
        var handlers = new ConsumerHandlers(
            Assigned: partitions => assigned?.Invoke(consumer, partitions),
            Revoked: positions => revoked?.Invoke(consumer, positions),
            Lost: positions => lost?.Invoke(consumer, positions),
            Committed: offsets => committed?.Invoke(consumer, offsets));
        consumer =
            new SimulatedConsumer<TKey, TValue>(new ConsumerSession(host, settings, handlers), keys, values);
        return consumer;
    }

    private IDeserializer<T> Choose<T>(
        IDeserializer<T>? given,
        IDeserializerBuilder<T>? builder,
        IAsyncDeserializerBuilder<T>? later,
        bool isKey) =>
        given
        ?? builder?.Build(Config, isKey)
        ?? (later is null
            ? Formats.Deserializer<T>()
            : new Confluent.Kafka.SyncOverAsync.SyncOverAsyncDeserializer<T>(later.Build(Config, isKey)));
}

/// <summary>The handlers of a consumer. They run inside Consume or Close, on the calling thread.</summary>
/// <param name="Assigned">Returns the start offsets, or null for the committed ones.</param>
/// <param name="Revoked">Gets the positions of the partitions.</param>
/// <param name="Lost">Gets the positions of the partitions.</param>
/// <param name="Committed">Gets the result of an automatic commit.</param>
internal sealed record ConsumerHandlers(
    Func<List<TopicPartition>, IEnumerable<TopicPartitionOffset>?> Assigned,
    Action<List<TopicPartitionOffset>> Revoked,
    Action<List<TopicPartitionOffset>> Lost,
    Action<CommittedOffsets> Committed);
