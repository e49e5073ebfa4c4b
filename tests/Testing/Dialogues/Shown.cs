using System;
using System.Linq;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>Formats results for comparison. The wording of errors is left out.</summary>
internal static class Shown
{
    public static bool IsKnown(object result) => result.GetType().Name.StartsWith("Delivery");

    public static string Of(object? value) => value switch
    {
        null => "null",
        string text => text,
        byte[] bytes => $"0x{Convert.ToHexString(bytes)}",
        Error error => $"{error.Code}{(error.IsFatal ? " fatal" : "")}",
        ConsumeException error =>
            $"ConsumeException {Of(error.Error)} {error.InnerException?.GetType().Name}",
        ProduceException<string, string> error =>
            $"ProduceException {Of(error.Error)} {error.DeliveryResult.Offset} {error.DeliveryResult.Status}",
        CreateTopicsException error =>
            $"CreateTopicsException {Of(error.Results.Select(static one => one.Error))}",
        DeleteTopicsException error =>
            $"DeleteTopicsException {Of(error.Results.Select(static one => one.Error))}",
        CreatePartitionsException error => $"CreatePartitionsException {Of(error.Results[0].Error)}",
        DeleteGroupsException error => $"DeleteGroupsException {Of(error.Results[0].Error)}",
        KafkaException error => $"{error.GetType().Name} {Of(error.Error)}",
        OperationCanceledException => nameof(OperationCanceledException),
        Exception error => error.GetType().Name,
        TopicPartitionOffsetError one => $"{one.TopicPartitionOffset} {Of(one.Error)}",
        IHeader header => $"{header.Key}={Of(header.GetValueBytes())}",
        System.Collections.IEnumerable items => $"[{string.Join(", ", items.Cast<object?>().Select(Of))}]",
        _ when value.GetType().Name.StartsWith("ConsumeResult") => Record((dynamic)value),
        _ when IsKnown(value) => Delivery((dynamic)value),
        _ => $"{value}",
    };

    private static string Record<TKey, TValue>(ConsumeResult<TKey, TValue> result) => result.IsPartitionEOF
        ? $"end {result.TopicPartitionOffset} {Of(result.Message)}"
        : $"{result.TopicPartitionOffset} {Of(result.Message.Key)} {Of(result.Message.Value)} "
            + Of(result.Message.Headers);

    private static string Delivery<TKey, TValue>(DeliveryResult<TKey, TValue> result) =>
        $"{result.TopicPartitionOffset} {result.Status} {Of(result.Key)} {Of(result.Value)} "
        + Of((result as DeliveryReport<TKey, TValue>)?.Error);
}
