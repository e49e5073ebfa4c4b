using System;
using System.Text;
using Confluent.Kafka;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>Turns keys, values and headers into bytes.</summary>
internal sealed class RecordConverters(ConnectSettings connector, ConnectSettings worker)
{
    private const string Json = "org.apache.kafka.connect.json.JsonConverter";
    private const string Simple = "org.apache.kafka.connect.storage.SimpleHeaderConverter";

    private readonly Func<ConnectValue, byte[]?> _key = Choose(connector, worker, "key.converter", Json);
    private readonly Func<ConnectValue, byte[]?> _value = Choose(connector, worker, "value.converter", Json);
    private readonly Func<ConnectValue, byte[]?> _header =
        Choose(connector, worker, "header.converter", Simple);

    public Message<byte[]?, byte[]?> Write(ConnectRecord record) => new()
    {
        Key = record.Key is null ? null : _key(record.Key),
        Value = record.Value is null ? null : _value(record.Value),
        Headers = HeadersOf(record),
        Timestamp = record.TimestampMs is { } ms ? new(ms, TimestampType.CreateTime) : Timestamp.Default,
    };

    /// <summary>Connect takes a converter's settings only from the place that names its class.</summary>
    private static Func<ConnectValue, byte[]?> Choose(
        ConnectSettings connector, ConnectSettings worker, string name, string usual)
    {
        if (connector.Text(name) is { } type)
        {
            worker.Accept($"{name}*");
            return Create(connector, name, type);
        }
        connector.Below(name).Ignore("*");
        return Create(worker, name, worker.Text(name) ?? usual);
    }

    private static Func<ConnectValue, byte[]?> Create(ConnectSettings settings, string name, string type)
    {
        const string Fallback = "delegate.converter.type";
        var own = settings.Below(name);
        Func<ConnectValue, byte[]?> converter = type switch
        {
            Json or "JsonConverter" => new ConnectJson(own).Write,
            Simple => Utf8(JavaText.OfHeader),
            "org.apache.kafka.connect.storage.StringConverter" or "StringConverter" => Utf8(JavaText.Of),
            "org.apache.kafka.connect.converters.ByteArrayConverter" => Binary(name, null),
            "org.apache.kafka.connect.converters.IntegerConverter" => Number(name, sizeof(int)),
            "org.apache.kafka.connect.converters.LongConverter" => Number(name, sizeof(long)),
            "io.debezium.converters.BinaryDataConverter" or "io.debezium.converters.ByteBufferConverter"
                or "io.debezium.converters.ByteArrayConverter" =>
                Binary(name, own.Text(Fallback) is { } other ? Create(own, Fallback, other) : null),
            _ => throw settings.Refusal(
                name, "Testbed has built only the converters for JSON, strings, integers and bytes."),
        };
        own.OneOf("converter.encoding", "UTF-8", "UTF8");
        own.Refuse("*encoding");
        own.Accept("schemas.enable|schemas.cache.size");
        own.Ignore("*");
        return converter;
    }

    private static Func<ConnectValue, byte[]?> Utf8(Func<ConnectValue, string> write) =>
        value => value.Content is null ? null : Encoding.UTF8.GetBytes(write(value));

    private static Func<ConnectValue, byte[]?> Binary(string name, Func<ConnectValue, byte[]?>? fallback) =>
        value => value is { Schema.Type: "bytes", Content: null or byte[] }
            ? (byte[]?)value.Content
            : (fallback ?? throw Mismatch(name, value))(value);

    private static Func<ConnectValue, byte[]?> Number(string name, int sizeBytes) => value => value switch
    {
        { Content: null } => null,
        { Content: long number } when value.Schema.Type == $"int{8 * sizeBytes}" =>
            Serializers.Int64.Serialize(number, default)[^sizeBytes..],
        _ => throw Mismatch(name, value),
    };

    private static ConnectorException Mismatch(string name, ConnectValue value) =>
        new($"The {name} cannot write a value of the type {value.Schema.Type}. Choose another converter.");

    private Headers HeadersOf(ConnectRecord record)
    {
        Headers headers = [];
        foreach (var (name, value) in record.Headers)
        {
            headers.Add(name, _header(value));
        }
        return headers;
    }
}
