using System;
using System.Text.Json;
using System.Text.Json.Serialization;
using Confluent.Kafka;

namespace Testbed.Testing.Simulation.Json;

/// <summary>Writes keys and values as JSON with certain options, and reads them in any style.</summary>
internal sealed record RecordJson
{
    private static readonly JsonSerializerOptions Usual = new()
    {
        IncludeFields = true,
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
    };

    private readonly JsonSerializerOptions _options;

    public RecordJson(JsonSerializerOptions options, bool refusesUnmatched) =>
        (_options, Reader) = (options, new(options) { RefusesUnmatched = refusesUnmatched });

    /// <summary>As with a real serializer, a service gets the defaults for an unrelated object.</summary>
    public static RecordJson OfServices { get; } = new(Usual, refusesUnmatched: false);

    /// <summary>The style of a test that has chosen none.</summary>
    public static RecordJson OfTests { get; } = new(Usual, refusesUnmatched: true);

    private TolerantJson Reader { get; init; }

    public RecordJson Noting(ReadMembers members) => this with { Reader = Reader with { Members = members } };

    public string ToText(object value) => JsonSerializer.Serialize(value, _options);

    public ISerializer<T> Serializer<T>() => new Format<T>(_options, Reader);

    public IDeserializer<T> Deserializer<T>() => new Format<T>(_options, Reader);

    /// <summary>Null is a record without a value, also called a tombstone.</summary>
    private sealed class Format<T>(JsonSerializerOptions options, TolerantJson reader)
        : ISerializer<T>, IDeserializer<T>
    {
        public byte[]? Serialize(T data, SerializationContext context) =>
            data is null ? null : JsonSerializer.SerializeToUtf8Bytes(data, options);

        public T Deserialize(ReadOnlySpan<byte> data, bool isNull, SerializationContext context) =>
            isNull ? default! : reader.Read<T>(data);
    }
}
