using System.Collections.Generic;
using System.Linq;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Testing;

/// <summary>Lists the errors in a response, each with what it is about as far as that is known.</summary>
internal static class ResponseRefusals
{
    public static IEnumerable<RefusedItem> Of(
        IRequest request, IResponse response, short version, RequestRules names)
    {
        var items = ItemsOf(response, names).Where(static it => it.Error != ErrorCode.None).ToList();
        return items.Count > 0
            ? items
            : CodesOf(response, version).Select(error => new RefusedItem(SubjectOf(request, names), error));
    }

    /// <summary>Returns the group of a request that a consumer sends; otherwise null.</summary>
    public static string? GroupOf(IRequest request) => request switch
    {
        JoinGroupRequest it => it.GroupId,
        SyncGroupRequest it => it.GroupId,
        HeartbeatRequest it => it.GroupId,
        LeaveGroupRequest it => it.GroupId,
        OffsetCommitRequest it => it.GroupId,
        TxnOffsetCommitRequest it => it.GroupId,
        OffsetFetchRequest it => it.Groups is [var first, ..] ? first.GroupId : it.GroupId,
        ConsumerGroupHeartbeatRequest it => it.GroupId,
        ShareGroupHeartbeatRequest it => it.GroupId,
        StreamsGroupHeartbeatRequest it => it.GroupId,
        _ => null,
    };

    private static IEnumerable<RefusedItem> ItemsOf(IResponse response, RequestRules names) => response switch
    {
        ProduceResponse it =>
            from topic in it.Responses
            from one in topic.PartitionResponses
            let name = names.NameOf(topic.Name, topic.TopicId)
            select new RefusedItem($"{name}-{one.Index}", one.ErrorCode, one.ErrorMessage),
        FetchResponse it =>
            from topic in it.Responses
            from one in topic.Partitions
            let name = names.NameOf(topic.Topic, topic.TopicId)
            select new RefusedItem($"{name}-{one.PartitionIndex}", one.ErrorCode),
        MetadataResponse it => it.Topics.Select(static one => new RefusedItem(one.Name, one.ErrorCode)),
        CreateTopicsResponse it =>
            it.Topics.Select(static one => new RefusedItem(one.Name, one.ErrorCode, one.ErrorMessage)),
        SaslAuthenticateResponse it => [new(null, it.ErrorCode, it.ErrorMessage)],
        _ => [],
    };

    /// <summary>The writer sees each error field of any response, wherever its schema has it.</summary>
    private static IEnumerable<ErrorCode> CodesOf(IResponse response, short version)
    {
        var writer = ProxyFrames.NewWriter();
        writer.Errors = [];
        response.Write(writer, version);
        return writer.Errors.Distinct();
    }

    private static string? SubjectOf(IRequest request, RequestRules names)
    {
        if (GroupOf(request) is { } group)
        {
            return $"the group {group}";
        }
        return RequestTopics.Of(request).ToList() is [var only] ? names.NameOf(only.Name, only.Id) : null;
    }
}

/// <summary>One error of a response.</summary>
internal readonly record struct RefusedItem(string? Subject, ErrorCode Error, string? Message = null)
{
    public override string ToString() => (Subject is null ? "" : $" for {Subject}") + $": {Error.KafkaName()}"
        + (string.IsNullOrEmpty(Message) ? "" : $" ({Message})");
}
