using System;
using Testbed.Node.Controller;
using Testbed.Node.Coordinators;
using Testbed.Node.Requests;
using Testbed.Node.Requests.Admin;
using Testbed.Node.Requests.Fetching;
using Testbed.Node.Requests.Groups;
using Testbed.Node.Requests.Monitoring;
using Testbed.Node.Requests.Producing;
using Testbed.Node.Requests.Quorum;
using Testbed.Node.Requests.Reading;
using Testbed.Node.Requests.Security;
using Testbed.Node.Requests.Transactions;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node;

/// <summary>Registers a broker's handlers, except those of <see cref="TransactionServices"/>.</summary>
internal static class BrokerApis
{
    /// <summary>
    /// The timeout for requests without a timeout field. Clients wait ten seconds or more, so they receive
    /// the broker's error before they time out themselves.
    /// </summary>
    private const int DefaultTimeoutMs = 9_000;

    public static void AddTo(
        ServedApis served, AdminContext admin, GroupCoordinator coordinator, WriteVerifier verifier)
    {
        AddLookups(served, admin);
        AddRecords(served, admin, verifier);
        AddDescriptions(served, admin.Node);
        AddLogDirectories(served, admin);
        AddForController(served, admin);
        AddGroups(served, admin, coordinator);
        SecurityApis.AddTo(served, admin.Node);
        new TelemetryHandlers(admin.Node).AddTo(served);
    }

    /// <summary>
    /// Adds Metadata and FindCoordinator. Both create a coordinator's topic when a client needs it.
    /// </summary>
    private static void AddLookups(ServedApis served, AdminContext admin)
    {
        var (node, controller) = (admin.Node, admin.Controller);
        var offsets = new CoordinatorTopic(node, controller, GroupCoordinator.Topic, "offsets.topic");
        var transactions =
            new CoordinatorTopic(node, controller, TransactionCoordinator.Topic, "transaction.state.log");
        served.Add(new MetadataHandler(admin, [offsets, transactions]));
        served.Add(new FindCoordinatorHandler(node, offsets, transactions));
    }

    private static void AddRecords(ServedApis served, AdminContext admin, WriteVerifier verifier)
    {
        var node = admin.Node;
        served.Add(new ApiVersionsHandler(node, served));
        served.Add(new ProduceHandler(node, verifier));
        served.Add(new FetchHandler(node));
        served.Add(new ListOffsetsHandler(node));
        served.Add(new OffsetForLeaderEpochHandler(node));
        served.Add(new DeleteRecordsHandler(node, admin.Partitions));
    }

    private static void AddDescriptions(ServedApis served, NodeContext node)
    {
        served.Add(new DescribeConfigsHandler(node));
        served.Add(new DescribeClusterHandler(node));
        served.Add(new DescribeTopicPartitionsHandler(node));
        served.Add(new ImmediateHandler<ListConfigResourcesRequest>(
            (request, access) => ConfigResourceListing.Respond(
                node.Image,
                access.Version == 0 ? [(sbyte)ConfigResourceType.ClientMetrics] : request.ResourceTypes)));
        served.Add(new ImmediateHandler<DescribeClientQuotasRequest>(
            request => QuotaDescription.Respond(node.Image, request)));
    }

    private static void AddLogDirectories(ServedApis served, AdminContext admin)
    {
        served.Add(new DescribeLogDirsHandler(admin));
        served.Add(new AlterReplicaLogDirsHandler(admin));
    }

    private static void AddGroups(ServedApis served, AdminContext admin, GroupCoordinator coordinator)
    {
        served.Add(new JoinGroupHandler(coordinator));
        served.Add(new SyncGroupHandler(coordinator));
        served.Add(new HeartbeatHandler(coordinator));
        served.Add(new LeaveGroupHandler(coordinator));
        served.Add(new OffsetCommitHandler(admin.Node, coordinator));
        served.Add(new OffsetFetchHandler(admin.Node, coordinator));
        served.Add(new OffsetDeleteHandler(admin.Node, coordinator));
        served.Add(new ConsumerGroupHeartbeatHandler(admin.Node, coordinator));
        served.Add(new ConsumerGroupDescribeHandler(admin.Node, coordinator));
        served.Add(new ListGroupsHandler(coordinator));
        served.Add(new DescribeGroupsHandler(coordinator));
        served.Add(new DeleteGroupsHandler(coordinator));
    }

    private static void AddForController(ServedApis served, AdminContext admin)
    {
        Add<CreateTopicsRequest>(static request => request.TimeoutMs, needsTime: true);
        Add<DeleteTopicsRequest>(static request => request.TimeoutMs, needsTime: true);
        Add<CreatePartitionsRequest>(static request => request.TimeoutMs, needsTime: true);
        Add<ElectLeadersRequest>(static request => request.TimeoutMs, needsTime: true);
        Add<AlterPartitionReassignmentsRequest>(static request => request.TimeoutMs, needsTime: true);
        Add<ListPartitionReassignmentsRequest>(static request => request.TimeoutMs);
        Add<UpdateFeaturesRequest>(static request => request.TimeoutMs);
        Add<AddRaftVoterRequest>(static request => request.TimeoutMs);
        Add<RemoveRaftVoterRequest>(static _ => DefaultTimeoutMs);
        served.Add(new DescribeQuorumHandler(async request =>
            await admin.Controller.Ask<DescribeQuorumResponse>(request, DefaultTimeoutMs)
                ?? AdminFailures.Expired.Respond(request)));
        served.Add(new ControllerRequestHandler<IncrementalAlterConfigsRequest>(
            admin, static _ => DefaultTimeoutMs, needsTime: false)
        {
            OwnResponse = (request, access) =>
                admin.Node.Loggers.TryAlter(request, access)
                    ?? KeystoreChanges.Refusal(admin.Node, access, request),
        });
        served.Add(new ControllerRequestHandler<AlterConfigsRequest>(
            admin, static _ => DefaultTimeoutMs, needsTime: false)
        {
            OwnResponse = (request, access) => KeystoreChanges.Refusal(admin.Node, access, request),
        });
        Add<AlterClientQuotasRequest>(static _ => DefaultTimeoutMs);
        Add<AlterUserScramCredentialsRequest>(static _ => DefaultTimeoutMs);
        Add<UnregisterBrokerRequest>(static _ => DefaultTimeoutMs);
        Add<CreateAclsRequest>(static _ => DefaultTimeoutMs);
        Add<DeleteAclsRequest>(static _ => DefaultTimeoutMs);
        Add<CreateDelegationTokenRequest>(static _ => DefaultTimeoutMs);
        Add<RenewDelegationTokenRequest>(static _ => DefaultTimeoutMs);
        Add<ExpireDelegationTokenRequest>(static _ => DefaultTimeoutMs);

        void Add<TRequest>(Func<TRequest, int> timeoutMs, bool needsTime = false)
            where TRequest : class, IRequest<TRequest> =>
            served.Add(new ControllerRequestHandler<TRequest>(admin, timeoutMs, needsTime));
    }
}
