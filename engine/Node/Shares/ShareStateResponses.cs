using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire.Messages;

namespace Testbed.Node.Shares;

/// <summary>Converts between replies and the five responses of the share coordinator.</summary>
internal static class ShareStateResponses
{
    public static InitializeShareGroupStateResponse OfInitialize(List<ShareReply> replies) => new()
    {
        Results = ByTopic(
            replies,
            static (index, error, _) => new InitializeShareGroupStateResponsePartitionResult
            {
                Partition = index,
                ErrorCode = error.Code,
                ErrorMessage = error.Message,
            },
            static InitializeShareGroupStateResponseInitializeStateResult (id, parts) =>
                new() { TopicId = id, Partitions = parts }),
    };

    public static IEnumerable<ShareReply> Replies(InitializeShareGroupStateResponse response) =>
        response.Results.SelectMany(static topic => topic.Partitions, static (topic, part) => new ShareReply(
            topic.TopicId,
            part.Partition,
            new(part.ErrorCode, part.ErrorMessage),
            ShareState.None));

    public static ReadShareGroupStateResponse OfRead(List<ShareReply> replies) => new()
    {
        Results = ByTopic(
            replies,
            static (index, error, state) => new ReadShareGroupStateResponsePartitionResult
            {
                Partition = index,
                ErrorCode = error.Code,
                ErrorMessage = error.Message,
                StateEpoch = state.StateEpoch,
                StartOffset = state.StartOffset,
                StateBatches = [.. state.Ranges.Select(static it => new ReadShareGroupStateResponseStateBatch
                {
                    FirstOffset = it.First,
                    LastOffset = it.End - 1,
                    DeliveryState = (sbyte)it.State,
                    DeliveryCount = short.CreateSaturating(it.DeliveryCount),
                })],
            },
            static ReadShareGroupStateResponseReadStateResult (id, parts) =>
                new() { TopicId = id, Partitions = parts }),
    };

    public static IEnumerable<ShareReply> Replies(ReadShareGroupStateResponse response) =>
        response.Results.SelectMany(static topic => topic.Partitions, static (topic, part) => new ShareReply(
            topic.TopicId,
            part.Partition,
            new(part.ErrorCode, part.ErrorMessage),
            new(part.StateEpoch, ShareState.Unset, part.StartOffset)
            {
                Ranges = part.StateBatches.ConvertAll(static it =>
                    ShareRange.Of(it.FirstOffset, it.LastOffset, it.DeliveryState, it.DeliveryCount)),
            }));

    public static WriteShareGroupStateResponse OfWrite(List<ShareReply> replies) => new()
    {
        Results = ByTopic(
            replies,
            static (index, error, _) => new WriteShareGroupStateResponsePartitionResult
            {
                Partition = index,
                ErrorCode = error.Code,
                ErrorMessage = error.Message,
            },
            static WriteShareGroupStateResponseWriteStateResult (id, parts) =>
                new() { TopicId = id, Partitions = parts }),
    };

    public static IEnumerable<ShareReply> Replies(WriteShareGroupStateResponse response) =>
        response.Results.SelectMany(static topic => topic.Partitions, static (topic, part) => new ShareReply(
            topic.TopicId,
            part.Partition,
            new(part.ErrorCode, part.ErrorMessage),
            ShareState.None));

    public static DeleteShareGroupStateResponse OfDelete(List<ShareReply> replies) => new()
    {
        Results = ByTopic(
            replies,
            static (index, error, _) => new DeleteShareGroupStateResponsePartitionResult
            {
                Partition = index,
                ErrorCode = error.Code,
                ErrorMessage = error.Message,
            },
            static DeleteShareGroupStateResponseDeleteStateResult (id, parts) =>
                new() { TopicId = id, Partitions = parts }),
    };

    public static IEnumerable<ShareReply> Replies(DeleteShareGroupStateResponse response) =>
        response.Results.SelectMany(static topic => topic.Partitions, static (topic, part) => new ShareReply(
            topic.TopicId,
            part.Partition,
            new(part.ErrorCode, part.ErrorMessage),
            ShareState.None));

    public static ReadShareGroupStateSummaryResponse OfSummary(List<ShareReply> replies) => new()
    {
        Results = ByTopic(
            replies,
            static (index, error, state) => new ReadShareGroupStateSummaryResponsePartitionResult
            {
                Partition = index,
                ErrorCode = error.Code,
                ErrorMessage = error.Message,
                StateEpoch = state.StateEpoch,
                LeaderEpoch = state.LeaderEpoch,
                StartOffset = state.StartOffset,
                DeliveryCompleteCount = state.CompleteCount,
            },
            static ReadShareGroupStateSummaryResponseReadStateSummaryResult (id, parts) =>
                new() { TopicId = id, Partitions = parts }),
    };

    public static IEnumerable<ShareReply> Replies(ReadShareGroupStateSummaryResponse response) =>
        response.Results.SelectMany(static topic => topic.Partitions, static (topic, part) => new ShareReply(
            topic.TopicId,
            part.Partition,
            new(part.ErrorCode, part.ErrorMessage),
            new(part.StateEpoch, part.LeaderEpoch, part.StartOffset)
            {
                CompleteCount = part.DeliveryCompleteCount,
            }));

    private static List<TTopic> ByTopic<TPart, TTopic>(
        List<ShareReply> replies,
        Func<int, ShareError, ShareState, TPart> part,
        Func<Uuid, List<TPart>, TTopic> topic) =>
    [
        .. replies.GroupBy(
            it => it.Topic, it => part(it.Partition, it.Error, it.State), (id, all) => topic(id, [.. all])),
    ];
}

/// <summary>One partition of a share coordinator's response.</summary>
internal sealed record ShareReply(Uuid Topic, int Partition, ShareError Error, ShareState State);
