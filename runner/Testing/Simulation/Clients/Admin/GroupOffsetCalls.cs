using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Testbed.Client;
using Testbed.Wire.Messages;
using EngineAdmin = Testbed.Client.Admin;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>The calls of a simulated admin client about the committed offsets of a group.</summary>
internal static class GroupOffsetCalls
{
    public static Task<List<ListConsumerGroupOffsetsResult>> ListGroupOffsets(
        this AdminCalls calls,
        IEnumerable<ConsumerGroupTopicPartitions> groups,
        ListConsumerGroupOffsetsOptions options)
    {
        var group = calls.Only(groups);
        var deadline = calls.Enter(options.RequestTimeout);
        var (id, asked) = (Arguments.Name(group.Group), group.TopicPartitions?.ToEngine());
        if (asked is [] || asked?.HasDuplicates() == true)
        {
            return AdminCalls.Invalid<List<ListConsumerGroupOffsetsResult>>(
                "Name one or more different partitions, or pass null for all.");
        }
        var request = new OffsetFetchRequest
        {
            GroupId = id,
            RequireStable = options.RequireStableOffsets,
            Topics = asked?.Order()
                .GroupBy(static one => one.Topic, static one => one.Partition)
                .Select(
                    static all => new OffsetFetchRequestTopic { Name = all.Key, PartitionIndexes = [.. all] })
                .ToList(),
        };
        return calls.Link.Process.Begin(
            () => calls.ToCoordinator<OffsetFetchResponse>(
                new CoordinatorLink(calls.Link.Cluster, id), request, deadline, static one => one.ErrorCode),
            List<ListConsumerGroupOffsetsResult> (reply) =>
            {
                AdminCalls.ResponseOf(reply).ErrorCode.ThrowIfFailed();
                var offsets = reply.Response!.Topics
                    .SelectMany(static topic => topic.Partitions, static (topic, one) =>
                        new TopicPartitionOffsetError(
                            topic.Name,
                            one.PartitionIndex,
                            one.CommittedOffset < 0 ? Offset.Unset : one.CommittedOffset,
                            one.ErrorCode.OfBroker(),
                            one.CommittedLeaderEpoch))
                    .OrThrow(static one => one.Error, all => new ListConsumerGroupOffsetsException(
                        [new() { Group = id, Partitions = all, Error = Errors.None }]));
                return [new() { Group = id, Partitions = offsets }];
            });
    }

    public static Task<List<AlterConsumerGroupOffsetsResult>> AlterGroupOffsets(
        this AdminCalls calls,
        IEnumerable<ConsumerGroupTopicPartitionOffsets> groups,
        AlterConsumerGroupOffsetsOptions options)
    {
        var group = calls.Only(groups);
        var (cluster, deadline) = (calls.Link.Cluster, calls.Enter(options.RequestTimeout));
        var id = Arguments.Name(group.Group);
        var given = group.TopicPartitionOffsets.OrderBy(static one => one.TopicPartition.ToEngine()).ToList();
        var valid = given.ToEngine();
        if (valid.Count == 0 || valid.Count < given.Count)
        {
            return AdminCalls.Invalid<List<AlterConsumerGroupOffsetsResult>>(
                "Name one or more different partitions, with offsets of 0 or more.");
        }
        return calls.Link.Process.Begin(
            () => new EngineAdmin(cluster).AlterGroupOffsets(id, valid, cluster.LeftMs(deadline)),
            List<AlterConsumerGroupOffsetsResult> (result) =>
            {
                var offsets = Outcomes(given, result).OrThrow(
                    static one => one.Error,
                    all => new AlterConsumerGroupOffsetsException(
                        [new() { Group = id, Partitions = all, Error = Errors.None }]));
                return [new() { Group = id, Partitions = offsets }];
            });
    }

    public static Task<DeleteConsumerGroupOffsetsResult> DeleteGroupOffsets(
        this AdminCalls calls,
        string group,
        IEnumerable<TopicPartition> partitions,
        DeleteConsumerGroupOffsetsOptions options)
    {
        var (cluster, deadline) = (calls.Link.Cluster, calls.Enter(options.RequestTimeout));
        Arguments.RefuseOperationTimeout(options.OperationTimeout);
        var (id, asked) = (Arguments.Name(group), partitions.ToEngine());
        calls.Link.Host.Cluster.OnDeletingOffsets();
        return calls.Link.Process.Begin(
            () => new EngineAdmin(cluster).DeleteGroupOffsets(id, asked, cluster.LeftMs(deadline)),
            result => new DeleteConsumerGroupOffsetsResult
            {
                Group = id,
                Partitions = Outcomes(asked.ConvertAll(static one => one.ToConfluent(at: null)), result)
                    .Select(static one =>
                        new TopicPartitionOffsetError(one.TopicPartition, one.Offset, one.Error))
                    .OrThrow(static one => one.Error, all => new DeleteConsumerGroupOffsetsException(
                        new() { Group = id, Partitions = all, Error = Errors.None }))
                    .ConvertAll(static one => one.TopicPartition),
            });
    }

    private static List<TopicPartitionOffsetError> Outcomes(
        List<TopicPartitionOffset> asked, CommitResult result) =>
        result is { IsOk: false, Refused: [] }
            ? throw new KafkaException(AdminCalls.ErrorOf(result.Error))
            : result.ToConfluent(asked);

    private static T Only<T>(this AdminCalls calls, IEnumerable<T> groups)
    {
        calls.Link.Enter();
        return groups.ToList() is [{ } only]
            ? only
            : throw new ArgumentException("Name exactly one group.", nameof(groups));
    }
}
