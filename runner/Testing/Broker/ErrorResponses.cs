using System.Linq;
using System.Reflection;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Testing;

/// <summary>
/// Builds the response that fails a whole request, with the error where clients look for it.
/// </summary>
internal static class ErrorResponses
{
    public static bool Supports(ApiKey api) => RequestTopics.AreNamedBy(api) || TopError(api) is not null;

    public static IResponse To(IRequest request, ErrorCode error) => request switch
    {
        ProduceRequest one => To(one, error),
        FetchRequest one => To(one, error),
        ListOffsetsRequest one => To(one, error),
        MetadataRequest one => To(one, error),
        OffsetCommitRequest one => To(one, error),
        OffsetFetchRequest one => new OffsetFetchResponse
        {
            ErrorCode = error,
            Groups = one.Groups.ConvertAll(group =>
                new OffsetFetchResponseGroup { GroupId = group.GroupId, ErrorCode = error }),
        },
        FindCoordinatorRequest one => To(one, error),
        TxnOffsetCommitRequest one => To(one, error),
        AddPartitionsToTxnRequest one => To(one, error),
        CreateTopicsRequest one => new CreateTopicsResponse
        {
            Topics = one.Topics.ConvertAll(topic =>
                new CreateTopicsResponseCreatableTopicResult { Name = topic.Name, ErrorCode = error }),
        },
        DeleteTopicsRequest one => new DeleteTopicsResponse
        {
            Responses =
            [
                .. RequestTopics.Of(one).Select(topic => new DeleteTopicsResponseDeletableTopicResult
                {
                    Name = topic.Name,
                    TopicId = topic.Id,
                    ErrorCode = error,
                }),
            ],
        },
        _ => WithTopError(request.ApiKey, error),
    };

    private static PropertyInfo? TopError(ApiKey api) =>
        ApiCatalogue.NewResponse(api).GetType().GetProperty(nameof(HeartbeatResponse.ErrorCode));

    private static IResponse WithTopError(ApiKey api, ErrorCode error)
    {
        var response = ApiCatalogue.NewResponse(api);
        TopError(api)!.SetValue(response, error);
        return response;
    }

    private static ProduceResponse To(ProduceRequest request, ErrorCode error) => new()
    {
        Responses = request.TopicData.ConvertAll(topic => new ProduceResponseTopicProduceResponse
        {
            Name = topic.Name,
            TopicId = topic.TopicId,
            PartitionResponses = topic.PartitionData.ConvertAll(part =>
                new ProduceResponsePartitionProduceResponse
                {
                    Index = part.Index,
                    ErrorCode = error,
                    BaseOffset = -1,
                }),
        }),
    };

    private static FetchResponse To(FetchRequest request, ErrorCode error) => new()
    {
        Responses = request.Topics.ConvertAll(topic => new FetchResponseFetchableTopicResponse
        {
            Topic = topic.Topic,
            TopicId = topic.TopicId,
            Partitions = topic.Partitions.ConvertAll(part => new FetchResponsePartitionData
            {
                PartitionIndex = part.Partition,
                ErrorCode = error,
                HighWatermark = -1,
                Records = RecordData.Empty,    // librdkafka cannot parse null here
            }),
        }),
    };

    private static ListOffsetsResponse To(ListOffsetsRequest request, ErrorCode error) => new()
    {
        Topics = request.Topics.ConvertAll(topic => new ListOffsetsResponseTopicResponse
        {
            Name = topic.Name,
            Partitions = topic.Partitions.ConvertAll(part => new ListOffsetsResponsePartitionResponse
            {
                PartitionIndex = part.PartitionIndex,
                ErrorCode = error,
            }),
        }),
    };

    private static MetadataResponse To(MetadataRequest request, ErrorCode error) => new()
    {
        Topics = (request.Topics ?? []).ConvertAll(topic =>
            new MetadataResponseTopic { Name = topic.Name, TopicId = topic.TopicId, ErrorCode = error }),
    };

    private static OffsetCommitResponse To(OffsetCommitRequest request, ErrorCode error) => new()
    {
        Topics = request.Topics.ConvertAll(topic => new OffsetCommitResponseTopic
        {
            Name = topic.Name,
            TopicId = topic.TopicId,
            Partitions = topic.Partitions.ConvertAll(part =>
                new OffsetCommitResponsePartition
                {
                    PartitionIndex = part.PartitionIndex, ErrorCode = error,
                }),
        }),
    };

    private static FindCoordinatorResponse To(FindCoordinatorRequest request, ErrorCode error) =>
        request.CoordinatorKeys.Count == 0
            ? new FindCoordinatorResponse { ErrorCode = error, NodeId = -1, Port = -1 }
            : new FindCoordinatorResponse
            {
                Coordinators = request.CoordinatorKeys.ConvertAll(
                    key => new FindCoordinatorResponseCoordinator
                {
                    Key = key,
                    NodeId = -1,
                    Port = -1,
                    ErrorCode = error,
                }),
            };

    private static TxnOffsetCommitResponse To(TxnOffsetCommitRequest request, ErrorCode error) => new()
    {
        Topics = request.Topics.ConvertAll(topic => new TxnOffsetCommitResponseTopic
        {
            Name = topic.Name,
            Partitions = topic.Partitions.ConvertAll(part => new TxnOffsetCommitResponsePartition
            {
                PartitionIndex = part.PartitionIndex,
                ErrorCode = error,
            }),
        }),
    };

    private static AddPartitionsToTxnResponse To(AddPartitionsToTxnRequest request, ErrorCode error) => new()
    {
        ResultsByTopicV3AndBelow = request.V3AndBelowTopics.ConvertAll(topic =>
            new AddPartitionsToTxnResponseTopicResult
            {
                Name = topic.Name,
                ResultsByPartition = topic.Partitions.ConvertAll(index =>
                    new AddPartitionsToTxnResponsePartitionResult
                    {
                        PartitionIndex = index,
                        PartitionErrorCode = error,
                    }),
            }),
    };
}
