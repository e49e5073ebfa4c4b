using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Testing;

/// <summary>Lists the topics of a request. Each has a name or an id, depending on the version.</summary>
internal static class RequestTopics
{
    public static bool AreNamedBy(ApiKey api) => api
        is ApiKey.Produce or ApiKey.Fetch or ApiKey.ListOffsets or ApiKey.Metadata or ApiKey.OffsetCommit
        or ApiKey.OffsetFetch or ApiKey.TxnOffsetCommit or ApiKey.AddPartitionsToTxn or ApiKey.CreateTopics
        or ApiKey.DeleteTopics;

    public static IEnumerable<(string? Name, Uuid Id)> Of(IRequest request) => request switch
    {
        ProduceRequest one => one.TopicData.Select(static topic => Topic(topic.Name, topic.TopicId)),
        FetchRequest one => one.Topics.Select(static topic => Topic(topic.Topic, topic.TopicId)),
        ListOffsetsRequest one => one.Topics.Select(static topic => Topic(topic.Name)),
        MetadataRequest one => one.Topics?.Select(static topic => Topic(topic.Name, topic.TopicId)) ?? [],
        OffsetCommitRequest one => one.Topics.Select(static topic => Topic(topic.Name, topic.TopicId)),
        OffsetFetchRequest one => one.Groups.SelectMany(static group => group.Topics ?? [])
            .Select(static topic => Topic(topic.Name, topic.TopicId))
            .Concat(one.Topics?.Select(static topic => Topic(topic.Name)) ?? []),
        TxnOffsetCommitRequest one => one.Topics.Select(static topic => Topic(topic.Name)),
        AddPartitionsToTxnRequest one => one.V3AndBelowTopics.Select(static topic => Topic(topic.Name)),
        CreateTopicsRequest one => one.Topics.Select(static topic => Topic(topic.Name)),
        DeleteTopicsRequest one => one.Topics.Select(static topic => Topic(topic.Name, topic.TopicId))
            .Concat(one.TopicNames.Select(static name => Topic(name))),
        _ => [],
    };

    private static (string? Name, Uuid Id) Topic(string? name, Uuid id = default) => (name, id);
}
