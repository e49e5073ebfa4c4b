using System;
using System.Threading.Tasks;
using Confluent.Kafka;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>Serializes the keys or the values of a producer.</summary>
internal sealed class PartWriter<T>
{
    private readonly ISerializer<T>? _now;
    private readonly IAsyncSerializer<T>? _later;
    private readonly MessageComponentType _part;
    private readonly bool _isOwned;    // the producer has built the serializer, and must release it

    public PartWriter(
        MessageComponentType part,
        (ISerializer<T>? Now, IAsyncSerializer<T>? Later) given,
        SerdeBuilders builders,
        bool isOfProgram)
    {
        var later = builders.Build<IAsyncSerializer<T>>($"Async{part}SerializerBuilder", part);
        var now = builders.Build<ISerializer<T>>($"{part}SerializerBuilder", part);
        (_part, _isOwned) = (part, now is not null || later is not null);
        _later = later ?? given.Later;
        _now = now ?? given.Now ?? (_later is null ? Formats.Serializer<T>(allowsJson: !isOfProgram) : null);
        if (_now is not null && _later is not null)
        {
            throw new InvalidOperationException($"{part} has two serializers. Set only one.");
        }
    }

    public ErrorCode Failure =>
        _part == MessageComponentType.Key
            ? ErrorCode.Local_KeySerialization
            : ErrorCode.Local_ValueSerialization;

    public void Attach(ClientLink link)
    {
        SerdeBuilders.Attach(_now, link);
        SerdeBuilders.Attach(_later, link);
    }

    /// <summary>Completes at once unless the serializer is asynchronous.</summary>
    public Task<byte[]> Write(T data, string topic, Headers headers, bool mayWait) =>
        _now is not null ? Task.FromResult(_now.Serialize(data, new(_part, topic, headers)))
        : mayWait ? _later!.SerializeAsync(data, new(_part, topic, headers))
        : throw new InvalidOperationException("An IAsyncSerializer needs ProduceAsync.");

    public void Release()
    {
        if (_isOwned)
        {
            SerdeBuilders.Release(_now);
            SerdeBuilders.Release(_later);
        }
    }
}
