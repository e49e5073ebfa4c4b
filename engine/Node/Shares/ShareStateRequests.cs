using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Shares;

/// <summary>Converts between calls of one group and the five requests of the share coordinator.</summary>
internal static class ShareStateRequests
{
    public static InitializeShareGroupStateRequest OfInitialize(List<ShareCall> calls) => new()
    {
        GroupId = calls[0].Key.Group,
        Topics = ByTopic(
            calls,
            static (index, state) => new InitializeShareGroupStateRequestPartitionData
            {
                Partition = index,
                StateEpoch = state.StateEpoch,
                StartOffset = state.StartOffset,
            },
            static InitializeShareGroupStateRequestInitializeStateData (id, parts) =>
                new() { TopicId = id, Partitions = parts }),
    };

    public static IEnumerable<ShareCall> Calls(InitializeShareGroupStateRequest request) =>
        request.Topics.SelectMany(static topic => topic.Partitions, (topic, part) => new ShareCall(
            ApiKey.InitializeShareGroupState,
            new(request.GroupId, topic.TopicId, part.Partition),
            new(part.StateEpoch, ShareState.Unset, part.StartOffset)));

    public static ReadShareGroupStateRequest OfRead(List<ShareCall> calls) => new()
    {
        GroupId = calls[0].Key.Group,
        Topics = ByTopic(
            calls,
            static (index, state) => new ReadShareGroupStateRequestPartitionData
            {
                Partition = index,
                LeaderEpoch = state.LeaderEpoch,
            },
            static ReadShareGroupStateRequestReadStateData (id, parts) =>
                new() { TopicId = id, Partitions = parts }),
    };

    public static IEnumerable<ShareCall> Calls(ReadShareGroupStateRequest request) =>
        request.Topics.SelectMany(static topic => topic.Partitions, (topic, part) => new ShareCall(
            ApiKey.ReadShareGroupState,
            new(request.GroupId, topic.TopicId, part.Partition),
            ShareState.None with { LeaderEpoch = part.LeaderEpoch }));

    public static WriteShareGroupStateRequest OfWrite(List<ShareCall> calls) => new()
    {
        GroupId = calls[0].Key.Group,
        Topics = ByTopic(
            calls,
            static (index, state) => new WriteShareGroupStateRequestPartitionData
            {
                Partition = index,
                StateEpoch = state.StateEpoch,
                LeaderEpoch = state.LeaderEpoch,
                StartOffset = state.StartOffset,
                DeliveryCompleteCount = state.CompleteCount,
                StateBatches = [.. state.Ranges.Select(static it => new WriteShareGroupStateRequestStateBatch
                {
                    FirstOffset = it.First,
                    LastOffset = it.End - 1,
                    DeliveryState = (sbyte)it.State,
                    DeliveryCount = short.CreateSaturating(it.DeliveryCount),
                })],
            },
            static WriteShareGroupStateRequestWriteStateData (id, parts) =>
                new() { TopicId = id, Partitions = parts }),
    };

    public static IEnumerable<ShareCall> Calls(WriteShareGroupStateRequest request) =>
        request.Topics.SelectMany(static topic => topic.Partitions, (topic, part) => new ShareCall(
            ApiKey.WriteShareGroupState,
            new(request.GroupId, topic.TopicId, part.Partition),
            new(part.StateEpoch, part.LeaderEpoch, part.StartOffset)
            {
                CompleteCount = part.DeliveryCompleteCount,
                Ranges = part.StateBatches.ConvertAll(static it =>
                    ShareRange.Of(it.FirstOffset, it.LastOffset, it.DeliveryState, it.DeliveryCount)),
            }));

    public static DeleteShareGroupStateRequest OfDelete(List<ShareCall> calls) => new()
    {
        GroupId = calls[0].Key.Group,
        Topics = ByTopic(
            calls,
            static (index, _) => new DeleteShareGroupStateRequestPartitionData { Partition = index },
            static DeleteShareGroupStateRequestDeleteStateData (id, parts) =>
                new() { TopicId = id, Partitions = parts }),
    };

    public static IEnumerable<ShareCall> Calls(DeleteShareGroupStateRequest request) =>
        request.Topics.SelectMany(static topic => topic.Partitions, (topic, part) => new ShareCall(
            ApiKey.DeleteShareGroupState,
            new(request.GroupId, topic.TopicId, part.Partition),
            ShareState.None));

    public static ReadShareGroupStateSummaryRequest OfSummary(List<ShareCall> calls) => new()
    {
        GroupId = calls[0].Key.Group,
        Topics = ByTopic(
            calls,
            static (index, _) => new ReadShareGroupStateSummaryRequestPartitionData { Partition = index },
            static ReadShareGroupStateSummaryRequestReadStateSummaryData (id, parts) =>
                new() { TopicId = id, Partitions = parts }),
    };

    public static IEnumerable<ShareCall> Calls(ReadShareGroupStateSummaryRequest request) =>
        request.Topics.SelectMany(static topic => topic.Partitions, (topic, part) => new ShareCall(
            ApiKey.ReadShareGroupStateSummary,
            new(request.GroupId, topic.TopicId, part.Partition),
            ShareState.None));

    private static List<TTopic> ByTopic<TPart, TTopic>(
        List<ShareCall> calls, Func<int, ShareState, TPart> part, Func<Uuid, List<TPart>, TTopic> topic) =>
    [
        .. calls.GroupBy(
            it => it.Key.Topic, it => part(it.Key.Partition, it.State), (id, all) => topic(id, [.. all])),
    ];
}
