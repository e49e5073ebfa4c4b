using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using Testbed.Client;
using Testbed.Foundation;
using EngineError = Testbed.Wire.ErrorCode;
using EngineOffset = Testbed.Foundation.Offset;
using EnginePartition = Testbed.Foundation.TopicPartition;
using Offset = Confluent.Kafka.Offset;
using TopicPartition = Confluent.Kafka.TopicPartition;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>Converts between the types of Confluent.Kafka and those of Testbed's client library.</summary>
internal static class ConfluentTypes
{
    public static EnginePartition ToEngine(this TopicPartition partition) =>
        new(Arguments.Name(partition.Topic), partition.Partition.Value);

    public static List<EnginePartition> ToEngine(this IEnumerable<TopicPartition> partitions) =>
        [.. partitions.Select(ToEngine)];

    public static List<TopicPartition> ToConfluent(this IEnumerable<EnginePartition> partitions) =>
        [.. partitions.Select(static one => one.ToConfluent())];

    /// <summary>Gives each offset of a commit its own error.</summary>
    public static List<TopicPartitionOffsetError> ToConfluent(
        this CommitResult result, List<TopicPartitionOffset> offsets) => offsets.ConvertAll(one =>
        {
            var error = result.Refused.Count > 0
                ? result.Refused.FirstOrDefault(refused => refused.Key == one.TopicPartition.ToEngine()).Value
                : one.Offset.Value < 0 ? EngineError.None : result.Error;
            return new TopicPartitionOffsetError(
                one.TopicPartition, one.Offset, error.ToConfluent(), one.LeaderEpoch ?? -1);
        });

    public static TopicPartition ToConfluent(this EnginePartition partition) =>
        new(partition.Topic, partition.Partition);

    public static TopicPartitionOffset ToConfluent(this EnginePartition partition, OffsetAndMetadata? at) =>
        new(partition.ToConfluent(), at?.Offset.Value ?? Offset.Unset, at?.Epoch.Value ?? -1);

    public static TopicPartitionOffset ToConfluent(
        this EnginePartition partition, SortedDictionary<EnginePartition, OffsetAndMetadata> offsets) =>
        partition.ToConfluent(offsets.TryGetValue(partition, out var found) ? found : null);

    /// <summary>Leaves out special offsets such as Offset.Unset, as librdkafka does.</summary>
    public static SortedDictionary<EnginePartition, OffsetAndMetadata> ToEngine(
        this IEnumerable<TopicPartitionOffset> offsets)
    {
        var all = new SortedDictionary<EnginePartition, OffsetAndMetadata>();
        foreach (var one in offsets.Where(static one => one.Offset.Value >= 0))
        {
            all[one.TopicPartition.ToEngine()] =
                new OffsetAndMetadata(
                    new EngineOffset(one.Offset.Value), new LeaderEpoch(one.LeaderEpoch ?? -1), "");
        }
        return all;
    }

    /// <summary>
    /// The client library reports its own timeouts and lost connections with Kafka's codes.
    /// </summary>
    public static Error ToConfluent(this EngineError error, string? message = null) => Errors.Of(
        error switch
        {
            EngineError.RequestTimedOut => ErrorCode.Local_TimedOut,
            EngineError.NetworkException => ErrorCode.Local_Transport,
            _ => (ErrorCode)error,
        },
        message);

    /// <summary>Converts the error code in a response.</summary>
    public static Error OfBroker(this EngineError error, string? message = null) =>
        Errors.Of((ErrorCode)error, message);

    public static void ThrowIfFailed(this EngineError error, string? message = null)
    {
        if (error != EngineError.None)
        {
            throw new KafkaException(error.ToConfluent(message));
        }
    }
}
