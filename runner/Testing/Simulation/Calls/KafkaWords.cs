using System;
using Confluent.Kafka;

namespace Testbed.Testing.Simulation;

/// <summary>Puts the messages and errors of Confluent.Kafka into the words of a story.</summary>
internal static class KafkaWords
{
    public static string Message<TKey, TValue>(
        PartSet parts, string topic, Message<TKey, TValue>? typed, Message<byte[], byte[]> raw)
    {
        var known = KnownSchemas.Of(parts);
        var value = Part(typed is null ? null : typed.Value, raw.Value, MessageComponentType.Value);
        return raw.Key is null || typeof(TKey) == typeof(Ignore)
            ? value
            : $"{value} with key {Part(typed is null ? null : typed.Key, raw.Key, MessageComponentType.Key)}";

        string Part(object? part, byte[]? bytes, MessageComponentType kind) =>
            part is not (long or double) && known.TryDecode(bytes, new(kind, topic, raw.Headers)) is { } json
                ? CallWords.Short(json)
                : CallWords.Data(part, WithoutSchema(bytes));
    }

    public static string Failure(Exception error) =>
        error is KafkaException kafka ? Result(kafka.Error) : $"failed with {error.GetType().Name}";

    public static string Result(Error error) => error.IsError ? $"failed with {error.Code}" : "";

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
