using System;
using System.Text;
using Confluent.Kafka;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Registry;
using Testbed.Testing.Simulation.Stage;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>Puts the messages and errors of Confluent.Kafka into the words of a story.</summary>
internal static class KafkaWords
{
    public static string Message<TKey, TValue>(
        PartSet parts, string topic, Message<TKey, TValue>? typed, Message<byte[], byte[]> raw)
    {
        var known = KnownSchemas.Of(parts);
        var secrets = parts.Get<SecretFilter>();
        foreach (var header in raw.Headers ?? [])
        {
            secrets.AddValue(header.Key, Encoding.UTF8.GetString(header.GetValueBytes() ?? []));
        }
        var value = Part(typed is null ? null : typed.Value, raw.Value, MessageComponentType.Value);
        return raw.Key is null || typeof(TKey) == typeof(Ignore)
            ? value
            : $"{value} with key {Part(typed is null ? null : typed.Key, raw.Key, MessageComponentType.Key)}";

        string Part(object? part, byte[]? bytes, MessageComponentType kind)
        {
            // The bytes of a plain long or double can look like the id of a schema.
            var usual = UsualBytesOf(part);
            if (usual is not null && usual.AsSpan().SequenceEqual(bytes))
            {
                return CallWords.Data(part, bytes);
            }
            if (known.TryDecode(bytes, new(kind, topic, raw.Headers)) is { } json)
            {
                secrets.AddText(json);
                return CallWords.Short(json);
            }
            secrets.AddStart(bytes);
            var stored = CallWords.Data(null, WithoutSchema(bytes));
            return usual is null ? stored : OfOwnSerializer(CallWords.Data(part, usual), stored);
        }
    }

    public static string Failure(Exception error) =>
        error is KafkaException kafka ? Result(kafka.Error) : $"failed with {error.GetType().Name}";

    public static string Result(Error error) => error.IsError ? $"failed with {error.Code}" : "";

    /// <summary>Returns the bytes of Confluent's serializer for a number; null for other values.</summary>
    private static byte[]? UsualBytesOf(object? part) => part switch
    {
        int number => Serializers.Int32.Serialize(number, default),
        long number => Serializers.Int64.Serialize(number, default),
        float number => Serializers.Single.Serialize(number, default),
        double number => Serializers.Double.Serialize(number, default),
        _ => null,
    };

    /// <summary>The mistake may be in the service's serializer, so the story needs both forms.</summary>
    private static string OfOwnSerializer(string number, string stored) =>
        stored == $"\"{number}\"" ? number : $"{number} (encoded as {stored})";

    /// <summary>Kafka Connect's JSON begins with a schema, which would fill the line.</summary>
    private static byte[]? WithoutSchema(byte[]? bytes)
    {
        var mark = "},\"payload\":"u8;
        var hasSchema = bytes.AsSpan().StartsWith("{\"schema\":{"u8) && bytes![^1] == '}';
        return hasSchema && bytes.AsSpan().IndexOf(mark) is > 0 and var at
            ? bytes![(at + mark.Length)..^1]
            : bytes;
    }
}
