using System;
using System.Text.Json;
using System.Text.Json.Serialization;
using Confluent.Kafka;

namespace Testbed.Testing.Simulation;

/// <summary>
/// Chooses the default serializers: those of Confluent.Kafka, and JSON for all other types.
/// </summary>
internal static class Formats
{
    private static readonly JsonSerializerOptions Json = new()
    {
        IncludeFields = true,
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
    };

    public static ISerializer<T> Serializer<T>() =>
        BuiltIn<ISerializer<T>>(typeof(Serializers)) ?? new JsonFormat<T>();

    public static IDeserializer<T> Deserializer<T>() =>
        BuiltIn<IDeserializer<T>>(typeof(Deserializers)) ?? new JsonFormat<T>();

    public static string ToJson(object value) => JsonSerializer.Serialize(value, Json);

    private static TFormat? BuiltIn<TFormat>(Type holder)
        where TFormat : class =>
        Array.Find(holder.GetFields(), static one => one.FieldType == typeof(TFormat))
            ?.GetValue(null) as TFormat;

    /// <summary>Null is a record without a value, also called a tombstone.</summary>
    private sealed class JsonFormat<T> : ISerializer<T>, IDeserializer<T>
    {
        public byte[]? Serialize(T data, SerializationContext context) =>
            data is null ? null : JsonSerializer.SerializeToUtf8Bytes(data, Json);

        public T Deserialize(ReadOnlySpan<byte> data, bool isNull, SerializationContext context) =>
            isNull ? default! : JsonSerializer.Deserialize<T>(data, Json)!;
    }
}

/// <summary>Converts the timeouts of Confluent.Kafka.</summary>
internal static class Timeouts
{
    /// <summary>About 25 days, which no run reaches.</summary>
    public const long ForeverMs = int.MaxValue;

    /// <summary>A negative time means no limit.</summary>
    public static long Ms(TimeSpan time) =>
        time < TimeSpan.Zero ? ForeverMs : (long)Math.Min(Math.Ceiling(time.TotalMilliseconds), ForeverMs);
}
