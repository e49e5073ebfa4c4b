using System.Collections.Generic;
using System.Threading.Tasks;
using Confluent.Kafka;

namespace Testbed.Testing.Simulation;

/// <summary>Builds a simulated producer from the handlers and serializers that the service has set.</summary>
internal sealed class SimulatedProducerBuilder<TKey, TValue>(
    ServiceHost host,
    IEnumerable<KeyValuePair<string, string>> config) : ProducerBuilder<TKey,
    TValue>(config)
{
    public override IProducer<TKey, TValue> Build()
    {
        host.Process.Enter();
        var hasFormatSettings = (KeySerializerBuilder ?? ValueSerializerBuilder ?? AsyncKeySerializerBuilder
            ?? (object?)AsyncValueSerializerBuilder) is not null;
        var settings = new RdKafkaSettings(Config, ignoresUnknown: hasFormatSettings);
        var (byTopic, other, onError) = (Partitioners, DefaultPartitioner, ErrorHandler);
        SimulatedProducer<TKey, TValue> producer = null!;
        var session = new ProducerSession(host, settings)
        {
            PartitionerOf = topic => byTopic.GetValueOrDefault(topic) ?? other,
            ErrorHandler = error => onError?.Invoke(producer, error),
        };
        producer = new SimulatedProducer<TKey, TValue>(
            session,
            new PartFormat<TKey>(
                MessageComponentType.Key,
                KeySerializer ?? KeySerializerBuilder?.Build(Config, true),
                AsyncKeySerializer ?? AsyncKeySerializerBuilder?.Build(Config, true)),
            new PartFormat<TValue>(
                MessageComponentType.Value,
                ValueSerializer ?? ValueSerializerBuilder?.Build(Config, false),
                AsyncValueSerializer ?? AsyncValueSerializerBuilder?.Build(Config, false)));
        return producer;
    }
}

/// <summary>Serializes the keys or the values of a producer.</summary>
internal sealed class PartFormat<T>(
    MessageComponentType part, ISerializer<T>? given, IAsyncSerializer<T>? later)
{
    private readonly ISerializer<T> _serializer = given ?? Formats.Serializer<T>();

    public bool IsAsync => later is not null;

    public ErrorCode Failure =>
        part == MessageComponentType.Key
            ? ErrorCode.Local_KeySerialization
            : ErrorCode.Local_ValueSerialization;

    /// <summary>Completes at once unless the serializer is asynchronous.</summary>
    public async Task<byte[]?> Serialize(T data, string topic, Headers headers)
    {
        var context = new SerializationContext(part, topic, headers);
        return later is null
            ? _serializer.Serialize(data, context)
            : await later.SerializeAsync(data, context);
    }
}
