using System;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Metadata;
using Testbed.Node.Requests.Bounds;
using Testbed.Node.Requests.Quorum;
using Testbed.Node.Requests.Security;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests.Admin;

/// <summary>Registers with the controller the function that handles each controller API.</summary>
internal sealed class ControllerRules(NodeContext node, ActiveController controller, QuorumAdmin quorum)
{
    private readonly IShard _shard = node.Shard;
    private readonly MetadataRoom _room = new(node.Shard, node.Settings.NodeId);

    public void Add()
    {
        AddQuorum();
        AddBrokers();
        AddTopics();
        AddSecurity();
        Add<AlterPartitionRequest>(static (draft, request) => PartitionAlteration.Respond(draft, request));
        Add<ElectLeadersRequest>(static (draft, request) => ElectionRequest.Respond(draft, request));
        Add<AlterPartitionReassignmentsRequest>(
            static (draft, request) => ReassignmentRequests.Respond(draft, request));
        Add<ListPartitionReassignmentsRequest>(
            static (draft, request) => ReassignmentListing.Respond(draft.Image, request));
        Add<AssignReplicasToDirsRequest>(
            static (draft, request) => DirectoryAssignment.Respond(draft, request));
        AddTrial<IncrementalAlterConfigsRequest>(
            static (draft, request) => ConfigAlteration.Respond(draft, request),
            static request => request.ValidateOnly);
        AddTrial<AlterConfigsRequest>(
            static (draft, request) => ConfigAlteration.Respond(draft, request),
            static request => request.ValidateOnly);
        AddTrial<UpdateFeaturesRequest>(
            (draft, request) => FeatureUpdates.Respond(draft, request, quorum.Version.Level),
            static request => request.ValidateOnly);
        controller.AddRest(ApiKey.UpdateFeatures, quorum.Version.Complete);
        AddTrial<AlterClientQuotasRequest>(
            static (draft, request) => QuotaAlteration.Respond(draft, request),
            static request => request.ValidateOnly);
    }

    private void AddSecurity()
    {
        var (ids, isEnabled) = (_shard.Random("acl-ids"), node.Security.Authorizer is not null);
        Add<CreateAclsRequest>((draft, request) =>
            isEnabled ? AclRequests.Respond(draft, request, ids) : SecurityApis.Disabled(request));
        Add<DeleteAclsRequest>((draft, request) =>
            isEnabled ? AclRequests.Respond(draft, request) : SecurityApis.Disabled(request));
        Add<AlterUserScramCredentialsRequest>(ScramAlteration.Respond);
        Add<CreateDelegationTokenRequest>(node.Security.Tokens.Create);
        Add<RenewDelegationTokenRequest>(node.Security.Tokens.Renew);
        Add<ExpireDelegationTokenRequest>(node.Security.Tokens.Expire);
    }

    private void AddQuorum()
    {
        AddOfQuorum<DescribeQuorumRequest>(async request => quorum.Describe(request));
        AddOfQuorum<AddRaftVoterRequest>(async request => await quorum.Voters.Add(request));
        AddOfQuorum<RemoveRaftVoterRequest>(async request => await quorum.Voters.Remove(request));
        AddOfQuorum<UpdateRaftVoterRequest>(async request => await quorum.Voters.Update(request));
    }

    private void AddBrokers()
    {
        Add<BrokerRegistrationRequest>(
            (draft, request) => BrokerRegistration.Respond(draft, draft.Sessions, request, _shard.Now));
        controller.Add(ApiKey.BrokerHeartbeat, (core, draft, request) => BrokerHeartbeat.Respond(
            draft, core.Sessions, (BrokerHeartbeatRequest)request, _shard.Now));
        controller.Add(ApiKey.UnregisterBroker, static (core, draft, request) => BrokerRemoval.Respond(
            draft, core.Sessions, (UnregisterBrokerRequest)request));
        Add<ControllerRegistrationRequest>(
            static (draft, request) => ControllerRegistration.Respond(draft, request));
        Add<AllocateProducerIdsRequest>(static (draft, request) => ProducerIdBlocks.Respond(draft, request));
    }

    private void AddTopics()
    {
        var created = new TopicsCreated(_shard.Random("topic-ids"), node.Settings);
        var deleted = new TopicsDeleted(node.Settings.IsDeleteEnabled);
        var ledger = MutationQuota.NewLedger(node.Settings.Values);
        AddMutation<CreateTopicsRequest>(created.Respond, static request => request.ValidateOnly);
        AddMutation<CreatePartitionsRequest>(
            PartitionsCreated.Respond, static request => request.ValidateOnly);
        AddMutation<DeleteTopicsRequest>(deleted.Respond, static _ => false);

        void AddMutation<TRequest>(
            Func<MetadataDraft, TRequest, MutationQuota, IResponse> rule, Func<TRequest, bool> isTrial)
            where TRequest : class, IRequest<TRequest> => AddTrial(
            (draft, request) =>
            {
                var quota = MutationQuota.Of(ledger, draft, _shard.Now, isTrial(request));
                var response = rule(draft, request, quota);
                response.ThrottleTimeMs = quota.ThrottleMs;
                return response;
            },
            isTrial);
    }

    private void AddOfQuorum<TRequest>(Func<TRequest, EngineTask<IResponse>> response)
        where TRequest : class, IRequest<TRequest> =>
        controller.Add(TRequest.Api, request => response((TRequest)request));

    private void Add<TRequest>(Func<MetadataDraft, TRequest, IResponse> rule)
        where TRequest : class, IRequest<TRequest> =>
        controller.Add(TRequest.Api, Bounded(rule));

    private ControllerRule Bounded<TRequest>(Func<MetadataDraft, TRequest, IResponse> rule) =>
        _room.Bound((_, draft, request) => rule(draft, (TRequest)request));

    /// <summary>
    /// Registers an API with a ValidateOnly flag. A request with that flag gets its response, but its
    /// metadata changes are discarded.
    /// </summary>
    private void AddTrial<TRequest>(
        Func<MetadataDraft, TRequest, IResponse> rule, Func<TRequest, bool> isTrial)
        where TRequest : class, IRequest<TRequest> =>
        controller.Add(TRequest.Api, (core, draft, request) => isTrial((TRequest)request)
            ? core.Preview(draft.NextOffset, trial =>
            {
                trial.Access = draft.Access;
                return Bounded(rule)(core, trial, request);
            })
            : Bounded(rule)(core, draft, request));
}
