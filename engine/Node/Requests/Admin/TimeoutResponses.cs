using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests.Admin;

/// <summary>
/// Builds the response to a request that the controller did not complete within its timeout. Every item of
/// the request gets REQUEST_TIMED_OUT.
/// </summary>
internal sealed class TimeoutResponses
{
    private const ErrorCode Error = ErrorCode.RequestTimedOut;

    private TimeoutResponses(string message) => Message = message;

    /// <summary>Used when the timeout has expired. The request may still have taken effect.</summary>
    public static TimeoutResponses Expired { get; } =
        new("timed out waiting for the controller; check that a majority of controllers is reachable");

    /// <summary>Used when the timeout was 0 or less, so the request was not attempted.</summary>
    public static TimeoutResponses NotAttempted { get; } =
        new("the request was not attempted because its timeout is 0 ms or less; use a positive timeout");

    private string Message { get; }

    public IResponse Respond(IRequest request, short version) => request switch
    {
        CreateTopicsRequest topics => Respond(topics),
        DeleteTopicsRequest topics => Respond(topics),
        CreatePartitionsRequest topics => Respond(topics),
        IncrementalAlterConfigsRequest configs => Respond(configs),
        AlterConfigsRequest configs => Respond(configs),
        AlterClientQuotasRequest quotas => Respond(quotas),
        AlterUserScramCredentialsRequest credentials => Respond(credentials),
        ElectLeadersRequest elections => Respond(elections, version),
        AlterPartitionReassignmentsRequest reassignments => Respond(reassignments),
        ListPartitionReassignmentsRequest => new ListPartitionReassignmentsResponse
        {
            ErrorCode = Error,
            ErrorMessage = Message,
        },
        UpdateFeaturesRequest => new UpdateFeaturesResponse { ErrorCode = Error, ErrorMessage = Message },
        AddRaftVoterRequest => new AddRaftVoterResponse { ErrorCode = Error, ErrorMessage = Message },
        RemoveRaftVoterRequest => new RemoveRaftVoterResponse { ErrorCode = Error, ErrorMessage = Message },
        UnregisterBrokerRequest => new UnregisterBrokerResponse { ErrorCode = Error, ErrorMessage = Message },
        _ => throw new ArgumentException($"{request.ApiKey} is not for the controller", nameof(request)),
    };

    public DescribeQuorumResponse Respond(DescribeQuorumRequest _) =>
        new() { ErrorCode = Error, ErrorMessage = Message };

    private CreateTopicsResponse Respond(CreateTopicsRequest request) => new()
    {
        Topics = request.Topics.ConvertAll(topic => new CreateTopicsResponseCreatableTopicResult
        {
            Name = topic.Name,
            ErrorCode = Error,
            ErrorMessage = Message,
            Configs = [],
        }),
    };

    private DeleteTopicsResponse Respond(DeleteTopicsRequest request) => new()
    {
        Responses =
        [
            .. request.TopicNames.Select(name => Refused(name, Uuid.Zero)),
            .. request.Topics.Select(topic => Refused(topic.Name, topic.TopicId)),
        ],
    };

    private DeleteTopicsResponseDeletableTopicResult Refused(string? name, Uuid id) => new()
    {
        Name = name,
        TopicId = id,
        ErrorCode = Error,
        ErrorMessage = Message,
    };

    private CreatePartitionsResponse Respond(CreatePartitionsRequest request) => new()
    {
        Results = request.Topics.ConvertAll(topic => new CreatePartitionsResponseTopicResult
        {
            Name = topic.Name,
            ErrorCode = Error,
            ErrorMessage = Message,
        }),
    };

    private IncrementalAlterConfigsResponse Respond(IncrementalAlterConfigsRequest request) => new()
    {
        Responses = request.Resources.ConvertAll(resource =>
            new IncrementalAlterConfigsResponseAlterConfigsResourceResponse
            {
                ResourceType = resource.ResourceType,
                ResourceName = resource.ResourceName,
                ErrorCode = Error,
                ErrorMessage = Message,
            }),
    };

    private AlterConfigsResponse Respond(AlterConfigsRequest request) => new()
    {
        Responses = request.Resources.ConvertAll(resource => new AlterConfigsResponseResourceResponse
        {
            ResourceType = resource.ResourceType,
            ResourceName = resource.ResourceName,
            ErrorCode = Error,
            ErrorMessage = Message,
        }),
    };

    private AlterClientQuotasResponse Respond(AlterClientQuotasRequest request) => new()
    {
        Entries = request.Entries.ConvertAll(entry => new AlterClientQuotasResponseEntryData
        {
            ErrorCode = Error,
            ErrorMessage = Message,
            Entity = entry.Entity.ConvertAll(static part => new AlterClientQuotasResponseEntityData
            {
                EntityType = part.EntityType,
                EntityName = part.EntityName,
            }),
        }),
    };

    private AlterUserScramCredentialsResponse Respond(AlterUserScramCredentialsRequest request) => new()
    {
        Results =
        [
            .. request.Deletions.Select(static one => one.Name)
                .Concat(request.Upsertions.Select(static one => one.Name))
                .Distinct()
                .Select(user => new AlterUserScramCredentialsResponseResult
                {
                    User = user,
                    ErrorCode = Error,
                    ErrorMessage = Message,
                }),
        ],
    };

    private AlterPartitionReassignmentsResponse Respond(AlterPartitionReassignmentsRequest request) => new()
    {
        ErrorCode = Error,
        ErrorMessage = Message,
        Responses = request.Topics.ConvertAll(topic =>
            new AlterPartitionReassignmentsResponseReassignableTopicResponse
            {
                Name = topic.Name,
                Partitions = topic.Partitions.ConvertAll(partition =>
                    new AlterPartitionReassignmentsResponseReassignablePartitionResponse
                    {
                        PartitionIndex = partition.PartitionIndex,
                        ErrorCode = Error,
                        ErrorMessage = Message,
                    }),
            }),
    };

    /// <summary>Builds the ElectLeaders response, which has no top-level error in version 0.</summary>
    private ElectLeadersResponse Respond(ElectLeadersRequest request, short version) => new()
    {
        ErrorCode = version > 0 ? Error : ErrorCode.None,
        ReplicaElectionResults = request.TopicPartitions?.ConvertAll(topic =>
            new ElectLeadersResponseReplicaElectionResult
            {
                Topic = topic.Topic,
                PartitionResult = topic.Partitions.ConvertAll(partition =>
                    new ElectLeadersResponsePartitionResult
                    {
                        PartitionId = partition,
                        ErrorCode = Error,
                        ErrorMessage = Message,
                    }),
            }) ?? [],
    };
}
