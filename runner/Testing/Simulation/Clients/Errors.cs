using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using Confluent.Kafka;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>
/// Creates errors that carry their text, because Confluent.Kafka would ask its native library.
/// </summary>
internal static class Errors
{
    public static Error None { get; } = Of(ErrorCode.NoError);

    public static Error Of(ErrorCode code, string? reason = null, bool isFatal = false) =>
        new(code, string.IsNullOrEmpty(reason) ? TextOf(code) : reason, isFatal);

    public static KafkaException Exception(ErrorCode code, string? reason = null) => new(Of(code, reason));

    public static KafkaException Invalid(string reason) => Exception(ErrorCode.Local_InvalidArg, reason);

    /// <summary>librdkafka passes the text of a consumer's error as the value of a record.</summary>
    public static ConsumeException OfConsume(Error error, TopicPartitionOffset at) => new(
        new()
        {
            TopicPartitionOffset = at,
            Message = new() { Value = Encoding.UTF8.GetBytes(error.Reason), Headers = [] },
        },
        error);

    /// <summary>Returns the reports of a call, or throws them if one of them has an error.</summary>
    public static List<T> OrThrow<T>(
        this IEnumerable<T> reports, Func<T, Error> errorOf, Func<List<T>, KafkaException> failure)
    {
        var all = reports.ToList();
        return all.Exists(one => errorOf(one).IsError) ? throw failure(all) : all;
    }

    /// <summary>
    /// Has librdkafka's words for the most common codes, because some programs compare them.
    /// </summary>
    private static string TextOf(ErrorCode code) => code switch
    {
        ErrorCode.NoError => "Success",
        ErrorCode.Local_MsgTimedOut => "Local: Message timed out",
        ErrorCode.Local_NoOffset => "Local: No offset stored",
        ErrorCode.Local_PurgeQueue => "Local: Purged in queue",
        ErrorCode.Local_QueueFull => "Local: Queue full",
        ErrorCode.Local_State => "Local: Erroneous state",
        ErrorCode.Local_TimedOut => "Local: Timed out",
        ErrorCode.UnknownTopicOrPart => "Broker: Unknown topic or partition",
        _ => $"{code}",
    };
}
