using System;
using System.Collections;
using System.Collections.Generic;
using System.Linq;
using System.Reflection;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>Formats any argument or result with all its public members.</summary>
internal static class Dump
{
    private const long GivenTimestampMax = 100_000_000;    // later timestamps come from a clock

    /// <summary>Members whose values differ between any two clusters. Only their presence counts.</summary>
    private static readonly string[] Incidental =
    [
        "Host", "Port", "ClientHost", "OriginatingBrokerName", "OriginatingBrokerId", "ClusterId", "TopicId",
        "ConsumerId", "MemberId", "MemberMetadata", "MemberAssignment",
    ];

    public static string Of(object? value) => value switch
    {
        string { Length: > 100 } text when text.All(char.IsLetter) => $"{text.Length} letters",
        string text => $"'{text}'",
        null or byte[] or Error or IHeader or OperationCanceledException => Shown.Of(value),
        KafkaException error =>
            $"{error.GetType().Name}{Members(error)}{error.InnerException?.GetType().Name}",
        Exception error => error.GetType().Name,
        Timestamp time => $"{time.Type} {Of(time.UnixTimestampMs)}",
        long and > GivenTimestampMax => "now",
        TopicPartition one => $"{one.Topic}/{one.Partition.Value}",
        TopicPartitionOffset one => $"{Of(one.TopicPartition)}@{one.Offset.Value}e{one.LeaderEpoch}",
        TopicPartitionOffsetError one => $"{Of(one.TopicPartitionOffset)} {Of(one.Error)}",
        TopicPartitionError one => $"{Of(one.TopicPartition)} {Of(one.Error)}",
        ConsumeResult<string, string> { IsPartitionEOF: true } end =>
            $"{Of(end.TopicPartition)}@{end.Offset} end",
        ConsumeResult<string, string> one => $"{Of(one.TopicPartitionOffset)} {Of(one.Message)}",
        ConsumeResult<byte[], byte[]> one => $"{Of(one.TopicPartition)} {one.Message?.Value is null}",
        DeliveryResult<string, string> one =>
            $"{Of(one.TopicPartitionOffset)} {one.Status} {Of(one.Message)}",
        Message<string, string> one => $"{Of(one.Key)}:{Of(one.Value)} {Of(one.Timestamp)} {Of(one.Headers)}",
        MemberAssignment one => Of(one.TopicPartitions?.Order()),
        IConsumerGroupMetadata or Handle => "opaque",
        IEnumerable<GroupInfo> or IEnumerable<ConsumerGroupListing> or IEnumerable<TopicMetadata>
            or IEnumerable<AclBinding> => string.Join(", ", ((IEnumerable<object>)value).Select(Of).Order()),
        IEnumerable items => $"[{string.Join(", ", items.Cast<object?>().Where(IsCompared).Select(Of))}]",
        IFormattable or bool or Offset or Partition or ScriptStep => $"{value}",
        _ => Members(value),
    };

    /// <summary>Leaves out the settings in which the two clusters differ.</summary>
    private static bool IsCompared(object? item) =>
        item is not KeyValuePair<string, ConfigEntryResult> entry
        || AdminValues.SettingNames.Contains(entry.Key);

    private static string Members(object value)
    {
        const BindingFlags Public = BindingFlags.Public | BindingFlags.Instance;
        var members = value.GetType().GetProperties(Public)
            .Where(static one => one.DeclaringType != typeof(Exception))
            .Select(one => (one.Name, Value: one.GetValue(value)))
            .Concat(value.GetType().GetFields(Public).Select(one => (one.Name, Value: one.GetValue(value))))
            .Where(static one => one.Value is not null)
            .Select(static one => Incidental.Contains(one.Name) ? one.Name : $"{one.Name}={Of(one.Value)}");
        return $"{{{string.Join(' ', members)}}}";
    }
}
