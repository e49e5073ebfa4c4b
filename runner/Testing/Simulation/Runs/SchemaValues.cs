using System;
using Confluent.Kafka;
using Testbed.Schemas;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Clients;
using Testbed.Testing.Simulation.Json;
using Testbed.Testing.Simulation.Registry;

namespace Testbed.Testing.Simulation.Runs;

/// <summary>
/// Writes and reads the keys or the values of one topic for the test. Data without a schema has the default
/// <see cref="Formats"/>.
/// </summary>
/// <param name="known">The schemas of the run.</param>
/// <param name="subject">The topic's name with "-key" or "-value".</param>
/// <param name="register">Registers an Avro schema for the subject, and returns its id.</param>
/// <param name="style">The style of JSON without a schema.</param>
internal sealed class SchemaValues<T>(
    KnownSchemas known, string subject, Func<string, int> register, RecordJson style) : IDeserializer<T>
{
    private readonly ISerializer<T> _serializer = Formats.Serializer<T>(allowsJson: true, style);
    private readonly IDeserializer<T> _deserializer = Formats.Deserializer<T>(allowsJson: true, style);
    private (string? Text, int Id) _lastAvro;

    public bool HasSchemaFor(T value) => value is not (null or byte[])
        && (known.OfTest(subject) is not null || GeneratedClasses.IsAvro(value.GetType()));

    /// <summary>May let time pass, to register the schema of an Avro class.</summary>
    public byte[] Write(T value)
    {
        try
        {
            return !HasSchemaFor(value) ? _serializer.Serialize(value, SerializationContext.Empty)
                : GeneratedClasses.IsAvro(value!.GetType()) ? WriteAvro(value)
                : WriteJson(known.OfTest(subject)!, value);
        }
        catch (SchemaCodecException error)
        {
            throw new InvalidOperationException(
                $"The input {CallWords.Short($"{value}")} does not fit {subject}: {error.Message}", error);
        }
    }

    public T Deserialize(ReadOnlySpan<byte> data, bool isNull, SerializationContext context)
    {
        // The bytes of a plain long or double can look like the id of a schema.
        var type = typeof(T);
        var isPlain = type == typeof(byte[]) || type == typeof(Ignore) || type == typeof(Null)
            || (type.IsPrimitive && !known.HasSubject(subject));
        if (isPlain || isNull || known.Find(data.ToArray(), context) is not var (schema, payload))
        {
            return _deserializer.Deserialize(data, isNull, context);
        }
        return GeneratedClasses.IsAvro(type) ? (T)GeneratedClasses.ReadAvro(type, schema.Texts, payload)
            : GeneratedClasses.IsProtobuf(type) ? (T)GeneratedClasses.ReadProtobuf(type, payload)
            : ReadJson(schema.Decode(payload), schema.ShapeOf(payload));
    }

    private static T ReadJson(string json, ValueShape shape) => typeof(T) == typeof(string) && json[0] != '"'
        ? (T)(object)json
        : ObjectJson.Read<T>(json, shape);

    private static byte[] WriteJson(KnownSchema schema, object value) => value switch
    {
        string json when json.TrimStart() is ['{' or '[', ..] => schema.Encode(json),
        _ when GeneratedClasses.IsProtobuf(value.GetType()) =>
            schema.Encode($"{value}", GeneratedClasses.MessageNameOf(value)),
        _ => schema.Encode(ObjectJson.Write(value, schema.ShapeOf([]))),
    };

    private byte[] WriteAvro(object record)
    {
        var schema = GeneratedClasses.AvroSchemaOf(record);
        _lastAvro = schema == _lastAvro.Text ? _lastAvro : (schema, register(schema));
        return [.. FramedPart.FrameOf(_lastAvro.Id), .. GeneratedClasses.WriteAvro(record)];
    }
}
