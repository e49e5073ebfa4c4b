using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Authorization;
using Testbed.Node.Controller;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests.Admin;

/// <summary>
/// Builds the response to a request for the controller that has failed as a whole. Every item of the request
/// gets the error.
/// </summary>
internal sealed class AdminFailures(ErrorCode error, string message)
{
    /// <summary>Used when the timeout has expired. The request may still have taken effect.</summary>
    public static AdminFailures Expired => new(
        ErrorCode.RequestTimedOut,
        "timed out waiting for the controller; check that a majority of controllers is reachable");

    /// <summary>Used when the timeout was 0 or less, so the request was not attempted.</summary>
    public static AdminFailures NotAttempted => new(
        ErrorCode.RequestTimedOut,
        "the request was not attempted because its timeout is 0 ms or less; use a positive timeout");

    public IResponse Respond(IRequest request, in RequestAccess access) => request switch
    {
        CreateTopicsRequest topics => Respond(topics),
        DeleteTopicsRequest topics => Respond(topics),
        CreatePartitionsRequest topics => Respond(topics),
        IncrementalAlterConfigsRequest configs => Respond(configs),
        AlterConfigsRequest configs => Respond(configs),
        AlterClientQuotasRequest quotas => Respond(quotas),
        AlterUserScramCredentialsRequest credentials => Respond(credentials),
        ElectLeadersRequest elections => Respond(elections, access.Version),
        AlterPartitionReassignmentsRequest reassignments => Respond(reassignments),
        ListPartitionReassignmentsRequest => new ListPartitionReassignmentsResponse
        {
            ErrorCode = error,
            ErrorMessage = message,
        },
        UpdateFeaturesRequest => new UpdateFeaturesResponse { ErrorCode = error, ErrorMessage = message },
        AddRaftVoterRequest => new AddRaftVoterResponse { ErrorCode = error, ErrorMessage = message },
        RemoveRaftVoterRequest => new RemoveRaftVoterResponse { ErrorCode = error, ErrorMessage = message },
        UnregisterBrokerRequest => new UnregisterBrokerResponse { ErrorCode = error, ErrorMessage = message },
        DescribeQuorumRequest quorum => Respond(quorum),
        CreateAclsRequest acls => new CreateAclsResponse
        {
            Results = acls.Creations.ConvertAll<CreateAclsResponseAclCreationResult>(
                _ => new() { ErrorCode = error, ErrorMessage = message }),
        },
        DeleteAclsRequest acls => new DeleteAclsResponse
        {
            FilterResults = acls.Filters.ConvertAll<DeleteAclsResponseFilterResult>(
                _ => new() { ErrorCode = error, ErrorMessage = message }),
        },
        CreateDelegationTokenRequest => DelegationTokens.Failure(access, access.Who?.Principal ?? "", error),
        RenewDelegationTokenRequest => new RenewDelegationTokenResponse { ErrorCode = error },
        ExpireDelegationTokenRequest => new ExpireDelegationTokenResponse { ErrorCode = error },
        _ => throw new ArgumentException($"{request.ApiKey} is not for the controller", nameof(request)),
    };

    public DescribeQuorumResponse Respond(DescribeQuorumRequest _) =>
        new() { ErrorCode = error, ErrorMessage = message };

    private CreateTopicsResponse Respond(CreateTopicsRequest request) => new()
    {
        Topics = request.Topics.ConvertAll(topic => new CreateTopicsResponseCreatableTopicResult
        {
            Name = topic.Name,
            ErrorCode = error,
            ErrorMessage = message,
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
        ErrorCode = error,
        ErrorMessage = message,
    };

    private CreatePartitionsResponse Respond(CreatePartitionsRequest request) => new()
    {
        Results = request.Topics.ConvertAll(topic => new CreatePartitionsResponseTopicResult
        {
            Name = topic.Name,
            ErrorCode = error,
            ErrorMessage = message,
        }),
    };

    private IncrementalAlterConfigsResponse Respond(IncrementalAlterConfigsRequest request) => new()
    {
        Responses = request.Resources.ConvertAll(resource =>
            new IncrementalAlterConfigsResponseAlterConfigsResourceResponse
            {
                ResourceType = resource.ResourceType,
                ResourceName = resource.ResourceName,
                ErrorCode = error,
                ErrorMessage = message,
            }),
    };

    private AlterConfigsResponse Respond(AlterConfigsRequest request) => new()
    {
        Responses = request.Resources.ConvertAll(resource => new AlterConfigsResponseResourceResponse
        {
            ResourceType = resource.ResourceType,
            ResourceName = resource.ResourceName,
            ErrorCode = error,
            ErrorMessage = message,
        }),
    };

    private AlterClientQuotasResponse Respond(AlterClientQuotasRequest request) => new()
    {
        Entries = request.Entries.ConvertAll(entry => new AlterClientQuotasResponseEntryData
        {
            ErrorCode = error,
            ErrorMessage = message,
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
                    ErrorCode = error,
                    ErrorMessage = message,
                }),
        ],
    };

    private AlterPartitionReassignmentsResponse Respond(AlterPartitionReassignmentsRequest request) => new()
    {
        ErrorCode = error,
        ErrorMessage = message,
        Responses = request.Topics.ConvertAll(topic =>
            new AlterPartitionReassignmentsResponseReassignableTopicResponse
            {
                Name = topic.Name,
                Partitions = topic.Partitions.ConvertAll(partition =>
                    new AlterPartitionReassignmentsResponseReassignablePartitionResponse
                    {
                        PartitionIndex = partition.PartitionIndex,
                        ErrorCode = error,
                        ErrorMessage = message,
                    }),
            }),
    };

    /// <summary>Builds the ElectLeaders response, which has no top-level error in version 0.</summary>
    private ElectLeadersResponse Respond(ElectLeadersRequest request, short version) => new()
    {
        ErrorCode = version > 0 ? error : ErrorCode.None,
        ReplicaElectionResults = request.TopicPartitions?.ConvertAll(topic =>
            new ElectLeadersResponseReplicaElectionResult
            {
                Topic = topic.Topic,
                PartitionResult = topic.Partitions.ConvertAll(partition =>
                    new ElectLeadersResponsePartitionResult
                    {
                        PartitionId = partition,
                        ErrorCode = error,
                        ErrorMessage = message,
                    }),
            }) ?? [],
    };
}
