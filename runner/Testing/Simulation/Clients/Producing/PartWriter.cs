using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using Confluent.Kafka;

namespace Testbed.Testing.Simulation;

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
        (ISerializerBuilder<T>? Now, IAsyncSerializerBuilder<T>? Later) builders,
        IEnumerable<KeyValuePair<string, string>> config,
        bool isOfProgram)
    {
        var isKey = part == MessageComponentType.Key;
        (_part, _isOwned) = (part, builders is not (null, null));
        _later = builders.Later?.Build(config, isKey) ?? given.Later;
        _now = builders.Now?.Build(config, isKey) ?? given.Now
            ?? (_later is null ? Formats.Serializer<T>(allowsJson: !isOfProgram) : null);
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
        _now?.SetClusterIdResolver(link.ResolveClusterId);
        _later?.SetClusterIdResolver(link.ResolveClusterId);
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
            _now?.DisposeOwnedResources();
            _later?.DisposeOwnedResources();
        }
    }
}
