using System;
using Confluent.Kafka;
using Testbed.Testing.Simulation.Json;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>
/// Chooses the default serializers: those of Confluent.Kafka, and for `host` JSON for all other types.
/// </summary>
internal static class Formats
{
    public static ISerializer<T> Serializer<T>(bool allowsJson, RecordJson? style = null) =>
        BuiltIn<ISerializer<T>>(typeof(Serializers)) ?? (allowsJson
            ? (style ?? RecordJson.OfServices).Serializer<T>()
            : throw new ArgumentNullException(
                typeof(T).Name, "The type has no default serializer. Set one on the ProducerBuilder."));

    public static IDeserializer<T> Deserializer<T>(bool allowsJson, RecordJson? style = null) =>
        BuiltIn<IDeserializer<T>>(typeof(Deserializers)) ?? (allowsJson
            ? (style ?? RecordJson.OfServices).Deserializer<T>()
            : throw new InvalidOperationException(
                $"{typeof(T).Name} has no default deserializer. Set one on the ConsumerBuilder."));

    public static string ToJson(object value) => RecordJson.OfTests.ToText(value);

    private static TFormat? BuiltIn<TFormat>(Type holder)
        where TFormat : class =>
        Array.Find(holder.GetFields(), static one => one.FieldType == typeof(TFormat))
            ?.GetValue(null) as TFormat;
}
