using System;
using Confluent.Kafka;
using Testbed.Client;
using EngineError = Testbed.Wire.ErrorCode;

namespace Testbed.Testing.Simulation;

/// <summary>Turns a poll of the client library into the results and errors of Confluent.Kafka.</summary>
internal static class RawResults
{
    public static ConsumeResult<byte[], byte[]> Of(in ConsumerPoll poll, ConsumerAssignment assignment)
    {
        var result = new ConsumeResult<byte[], byte[]> { Offset = Offset.Unset };
        if (poll.Partition is not { } partition)
        {
            return result;
        }
        (result.Topic, result.Partition, result.Offset) =
            (partition.Topic, partition.Partition, poll.Next.Value);
        if (poll.Records is not [var record])
        {
            result.IsPartitionEOF = poll.Error == EngineError.None;
            return result;
        }
        var isOfBroker = record.TimestampType == Testbed.Wire.Records.TimestampType.LogAppendTime;
        result.Offset = record.Offset.Value;
        result.LeaderEpoch = assignment.Find(partition)?.Position?.Epoch.Value;
        result.Message = new Message<byte[], byte[]>
        {
            Key = record.Key?.ToArray()!,
            Value = record.Value?.ToArray()!,
            Timestamp = new Timestamp(
                record.TimestampMs, isOfBroker ? TimestampType.LogAppendTime : TimestampType.CreateTime),
            Headers = [],
        };
        foreach (var header in record.Headers)
        {
            result.Message.Headers.Add(header.Key, header.Value?.ToArray());
        }
        return result;
    }

    public static Error ErrorOf(EngineError error) => error switch
    {
        EngineError.OffsetOutOfRange => Errors.Of(
            ErrorCode.Local_AutoOffsetReset, "There is no valid offset, and auto.offset.reset is error."),
        EngineError.FencedInstanceId =>
            Errors.Of(ErrorCode.Local_Fatal, "Another member has the instance id.", true),
        _ => error.ToConfluent(),
    };

    /// <exception cref="ConsumeException">The deserializer has failed. The record is skipped.</exception>
    public static T Deserialize<T>(
        ConsumeResult<byte[], byte[]> raw, IDeserializer<T> format, MessageComponentType part)
    {
        var isKey = part == MessageComponentType.Key;
        var bytes = isKey ? raw.Message.Key : raw.Message.Value;
        try
        {
            return format.Deserialize(
                bytes, bytes is null, new SerializationContext(part, raw.Topic, raw.Message.Headers));
        }
        catch (Exception error)
        {
            var code = isKey ? ErrorCode.Local_KeyDeserialization : ErrorCode.Local_ValueDeserialization;
            throw new ConsumeException(raw, Errors.Of(code), error);
        }
    }
}
