using System;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim.Oracles;
using Testbed.Wire;
using Testbed.Wire.Messages;
using static Testbed.Client.AclOperation;
using static Testbed.Client.AclResource;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Sends one of a tenant's requests that change nothing even if they are allowed. Each names the permissions
/// that it needs.
/// </summary>
internal sealed class PermissionProbes(
    ClientContext client, TenantCall call, BrokerConnection connection, AclsDecide oracle)
{
    private const int TimeoutMs = 2_000;
    private const sbyte TopicType = 2;

    private delegate EngineTask<IResponse?> Probe();

    private string Name => call.Tenant.Topic;

    private Probe[] OfGroups =>
    [
        () => Send<JoinGroupResponse>(new JoinGroupRequest { GroupId = Name }, may => may(Read, Group)),
        () => Send<SyncGroupResponse>(new SyncGroupRequest { GroupId = Name }, may => may(Read, Group)),
        () => Send<HeartbeatResponse>(new HeartbeatRequest { GroupId = Name }, may => may(Read, Group)),
        () => Send<LeaveGroupResponse>(new LeaveGroupRequest { GroupId = Name }, may => may(Read, Group)),
        () => Send<ConsumerGroupHeartbeatResponse>(
            new ConsumerGroupHeartbeatRequest { GroupId = Name }, may => may(Read, Group)),
        () => Send<OffsetCommitResponse>(
            new OffsetCommitRequest
            {
                GroupId = Name,
                GenerationIdOrMemberEpoch = 1,
                Topics = [new() { Name = Name, Partitions = [new()] }],
            },
            may => may(Read, Group) && may(Read, Topic),
            versionMax: 9),
        () => Send<OffsetFetchResponse>(
            new OffsetFetchRequest
            {
                GroupId = Name,
                Topics = [new() { Name = Name, PartitionIndexes = [0] }],
            },
            may => may(Describe, Group) && may(Describe, Topic),
            versionMax: 7),
        () => Send<OffsetDeleteResponse>(
            new OffsetDeleteRequest { GroupId = Name }, may => may(Delete, Group)),
        () => Send<DescribeGroupsResponse>(
            new DescribeGroupsRequest { Groups = [Name] }, may => may(Describe, Group)),
        () => Send<ConsumerGroupDescribeResponse>(
            new ConsumerGroupDescribeRequest { GroupIds = [Name] }, may => may(Describe, Group)),
        () => Send<DeleteGroupsResponse>(
            new DeleteGroupsRequest { GroupsNames = [Name] }, may => may(Delete, Group)),
        () => Send<FindCoordinatorResponse>(
            new FindCoordinatorRequest { CoordinatorKeys = [Name] }, may => may(Describe, Group)),
    ];

    private Probe[] OfTransactions =>
    [
        () => Send<InitProducerIdResponse>(
            new InitProducerIdRequest { TransactionalId = Name, TransactionTimeoutMs = -1 },
            may => may(Write, TransactionalId)),
        () => Send<AddPartitionsToTxnResponse>(
            new AddPartitionsToTxnRequest
            {
                V3AndBelowTransactionalId = Name,
                V3AndBelowTopics = [new() { Name = Name, Partitions = [0] }],
            },
            may => may(Write, TransactionalId) && may(Write, Topic),
            versionMax: 3),
        () => Send<AddOffsetsToTxnResponse>(
            new AddOffsetsToTxnRequest { TransactionalId = Name, GroupId = Name },
            may => may(Write, TransactionalId) && may(Read, Group)),
        () => Send<TxnOffsetCommitResponse>(
            new TxnOffsetCommitRequest
            {
                TransactionalId = Name,
                GroupId = Name,
                Topics = [new() { Name = Name, Partitions = [new() { PartitionIndex = -1 }] }],
            },
            may => may(Write, TransactionalId) && may(Read, Group) && may(Read, Topic),
            versionMax: 4),
        () => Send<EndTxnResponse>(
            new EndTxnRequest { TransactionalId = Name }, may => may(Write, TransactionalId)),
        () => Send<DescribeTransactionsResponse>(
            new DescribeTransactionsRequest { TransactionalIds = [Name] },
            may => may(Describe, TransactionalId)),
        () => Send<DescribeProducersResponse>(
            new DescribeProducersRequest { Topics = [new() { Name = Name, PartitionIndexes = [0] }] },
            may => may(Read, Topic)),
    ];

    private Probe[] OfTopics =>
    [
        () => Send<ListOffsetsResponse>(
            new ListOffsetsRequest
            {
                ReplicaId = -1,
                Topics = [new() { Name = Name, Partitions = [new()] }],
            },
            may => may(Describe, Topic)),
        () => Send<DeleteRecordsResponse>(
            new DeleteRecordsRequest
            {
                Topics = [new() { Name = Name, Partitions = [new() { Offset = -2 }] }],
            },
            may => may(Delete, Topic)),
        () => Send<DescribeTopicPartitionsResponse>(
            new DescribeTopicPartitionsRequest { Topics = [new() { Name = Name }] },
            may => may(Describe, Topic)),
        () => Send<DescribeConfigsResponse>(
            new DescribeConfigsRequest
            {
                Resources = [new() { ResourceType = TopicType, ResourceName = Name }],
            },
            may => may(DescribeConfigs, Topic)),
        () => Send<IncrementalAlterConfigsResponse>(
            new IncrementalAlterConfigsRequest
            {
                Resources = [new() { ResourceType = TopicType, ResourceName = Name }],
            },
            may => may(AlterConfigs, Topic)),
        () => Send<CreateTopicsResponse>(
            new CreateTopicsRequest { Topics = [new() { Name = Name }] },
            may => may(Create, Topic) || may(Create, AclResource.Cluster)),
        () => Send<CreatePartitionsResponse>(
            new CreatePartitionsRequest { Topics = [new() { Name = Name }], TimeoutMs = TimeoutMs },
            may => may(Alter, Topic)),
        () => Send<DeleteTopicsResponse>(
            new DeleteTopicsRequest
            {
                Topics = [new() { Name = Name, TopicId = AdminLine.UnknownId }],
                TimeoutMs = TimeoutMs,
            },
            may => may(Delete, Topic) || may(Delete, AclResource.Cluster)),
    ];

    /// <summary>
    /// The oracles of a strict plan judge these at the broker, including what they may show.
    /// </summary>
    private Probe[] OfLookups(Prng random, Uuid id) =>
    [
        () => Ask<MetadataResponse>(
            new MetadataRequest
            {
                Topics = random.Chance(1, 3) ? null : [new() { Name = null, TopicId = id }],
                AllowAutoTopicCreation = false,
                IncludeTopicAuthorizedOperations = true,
            }),
        () => Ask<DescribeClusterResponse>(
            new DescribeClusterRequest { IncludeClusterAuthorizedOperations = true }),
        () => Ask<DescribeTopicPartitionsResponse>(
            new DescribeTopicPartitionsRequest { ResponsePartitionLimit = 1 + random.Below(4) }),
        () => Ask<ProduceResponse>(
            new ProduceRequest { Acks = 1, TopicData = [new() { TopicId = id, PartitionData = [new()] }] }),
        () => Ask<FetchResponse>(
            new FetchRequest
            {
                ReplicaState = new() { ReplicaId = random.Chance(1, 2) ? -1 : AdminLine.UnknownNode },
                Topics = [new() { TopicId = id, Partitions = [new() { FetchOffset = -1 }] }],
            }),
        () => Ask<ListOffsetsResponse>(
            new ListOffsetsRequest
            {
                ReplicaId = AdminLine.UnknownNode,
                Topics = [new() { Name = Name, Partitions = [new() { Timestamp = -1 }] }],
            }),
        () => Ask<OffsetForLeaderEpochResponse>(
            new OffsetForLeaderEpochRequest { Topics = [new() { Topic = Name, Partitions = [new()] }] }),
        () => Ask<DescribeConfigsResponse>(
            new DescribeConfigsRequest
            {
                Resources = [new() { ResourceType = AnyConfigType(random), ResourceName = Name }],
            }),
        () => Ask<AlterConfigsResponse>(
            new AlterConfigsRequest
            {
                Resources = [new() { ResourceType = AnyConfigType(random), ResourceName = Name }],
                ValidateOnly = true,
            }),
        () => Ask<DescribeAclsResponse>(
            new DescribeAclsRequest { ResourceTypeFilter = 1, Operation = 1, PermissionType = 1 }),
        () => Ask<AlterReplicaLogDirsResponse>(
            new AlterReplicaLogDirsRequest
            {
                Dirs = [new() { Topics = [new() { Name = Name, Partitions = [0] }] }],
            }),
    ];

    private Probe[] OfTokens(TokenCalls tokens) =>
    [
        () => Ask<CreateDelegationTokenResponse>(tokens.Create(version: 3)),
        () => Ask<RenewDelegationTokenResponse>(tokens.Renew()),
        () => Ask<ExpireDelegationTokenResponse>(tokens.Expire()),
        () => Ask<DescribeDelegationTokenResponse>(tokens.Describe()),
    ];

    private Probe[] OfCluster =>
    [
        () => Send<DescribeLogDirsResponse>(
            new DescribeLogDirsRequest { Topics = null }, may => may(Describe, AclResource.Cluster)),
        () => Send<ListPartitionReassignmentsResponse>(
            new ListPartitionReassignmentsRequest(), may => may(Describe, AclResource.Cluster)),
        () => Send<DescribeUserScramCredentialsResponse>(
            new DescribeUserScramCredentialsRequest(), may => may(Describe, AclResource.Cluster)),
        () => Send<DescribeClientQuotasResponse>(
            new DescribeClientQuotasRequest(), may => may(DescribeConfigs, AclResource.Cluster)),
        () => Send<ListConfigResourcesResponse>(
            new ListConfigResourcesRequest(), may => may(DescribeConfigs, AclResource.Cluster)),
        () => Send<AlterPartitionReassignmentsResponse>(
            new AlterPartitionReassignmentsRequest(), may => may(Alter, AclResource.Cluster)),
        () => Send<UpdateFeaturesResponse>(
            new UpdateFeaturesRequest(), may => may(Alter, AclResource.Cluster)),
        () => Send<ElectLeadersResponse>(
            new ElectLeadersRequest { TopicPartitions = [], TimeoutMs = TimeoutMs },
            may => may(Alter, AclResource.Cluster)),
        () => Send<AlterUserScramCredentialsResponse>(
            new AlterUserScramCredentialsRequest { Deletions = [new()] },
            may => may(Alter, AclResource.Cluster)),
        () => Send<DeleteAclsResponse>(
            new DeleteAclsRequest { Filters = [new()] }, may => may(Alter, AclResource.Cluster)),
        () => Send<AlterClientQuotasResponse>(
            new AlterClientQuotasRequest { Entries = [new()] },
            may => may(AlterConfigs, AclResource.Cluster)),
        () => Send<DescribeQuorumResponse>(
            new DescribeQuorumRequest(), may => may(Describe, AclResource.Cluster)),
        () => Send<UnregisterBrokerResponse>(
            new UnregisterBrokerRequest { BrokerId = AdminLine.UnknownNode },
            may => may(Alter, AclResource.Cluster)),
        () => Send<AddPartitionsToTxnResponse>(
            new AddPartitionsToTxnRequest(), may => may(ClusterAction, AclResource.Cluster)),
    ];

    public EngineTask<IResponse?> SendAny(Prng random)
    {
        var image = client.Expected.Oracles.NewestMetadata;
        Probe[] all = random.Chance(1, 5) ? OfTokens(new TokenCalls(image, random)) :
        [
            .. OfGroups, .. OfTransactions, .. OfTopics, .. OfCluster,
            .. OfLookups(random, image.Topic(Name)?.Id ?? AdminLine.UnknownId),
        ];
        return all[random.Below(all.Length)]();
    }

    private static sbyte AnyConfigType(Prng random) => (sbyte)(TopicType << random.Below(5));

    private async EngineTask<IResponse?> Ask<T>(IRequest request)
        where T : class, IResponse<T> =>
        (await connection.Send<T>(request, new RequestOptions(TimeoutMs))).Response;

    private async EngineTask<IResponse?> Send<T>(
        IRequest request, Func<TenantRights, bool> needs, short? versionMax = null)
        where T : class, IResponse<T>
    {
        var version = versionMax ?? ApiCatalogue.Of(T.Api).HighestStableVersion;
        var response =
            (await connection.Send<T>(request, new RequestOptions(TimeoutMs, 0, version))).Response;
        var writer = new WireWriter(client.Shard.Buffers) { Errors = [] };
        response?.Write(writer, version);
        writer.Release();
        if (response is not null && !writer.Errors.Exists(error => IsUndecided(T.Api, error)))
        {
            oracle.OnProbe(call, T.Api, needs, isAllowed: !writer.Errors.Exists(IsDenial));
        }
        return response;
    }

    /// <summary>
    /// Only the coordinator checks the topics of an OffsetFetch. A disabled protocol is refused first.
    /// </summary>
    private static bool IsUndecided(ApiKey api, ErrorCode error) =>
        error is ErrorCode.RequestTimedOut or ErrorCode.UnsupportedVersion
        || (api == ApiKey.OffsetFetch && !IsDenial(error));

    private static bool IsDenial(ErrorCode error) =>
        error is ErrorCode.TopicAuthorizationFailed or ErrorCode.GroupAuthorizationFailed
            or ErrorCode.TransactionalIdAuthorizationFailed or ErrorCode.ClusterAuthorizationFailed;
}
