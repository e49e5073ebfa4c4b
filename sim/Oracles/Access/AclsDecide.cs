using System;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Authorization;
using Testbed.Sim.Plans;
using Testbed.Wire;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks promise A2: a broker allows or denies an operation only if some version of its ACLs says so.
/// </summary>
internal sealed class AclsDecide(World world, Plan plan, AccessVersions versions) : IOracle
{
    public const string PromiseId = "A2";

    AppendEvents IOracle.Reads => AppendEvents.None;

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        if (happened is AccessDenied denied && SimUsers.SuperUsers.Contains(denied.Who.User))
        {
            Fail(node, $"{denied.Api} of the super user {denied.Who.User} was denied");
        }
    }

    /// <summary>Call when a response shows whether the broker has allowed the operation.</summary>
    public void OnDecision(TenantCall call, AclOperation operation, string topic, bool isAllowed)
    {
        world.Promises.Count(PromiseId);
        if (!versions.Since(call.Broker, call.SentAt).Exists(
            version => Allows(version, call.Tenant, operation, AclResource.Topic, topic) == isAllowed))
        {
            var (did, should) = isAllowed ? ("allowed", "deny") : ("denied", "allow");
            Fail(call.Broker, $"the broker {did} {call.Tenant.User} the operation {operation} on topic "
                + $"{topic}, but all ACLs that it had during the request {should} it");
        }
    }

    /// <summary>
    /// Call with the result of a request whose topic, group and transactional id are all named like the
    /// tenant's topic. The broker or a controller may have decided it.
    /// </summary>
    public void OnProbe(TenantCall call, ApiKey api, Func<TenantRights, bool> needs, bool isAllowed)
    {
        var known =
            plan.Controllers.Append(call.Broker).SelectMany(node => versions.Since(node, call.SentAt));
        if (world.Promises.Judges(PromiseId, world.Damage.ExcuseForMetadata)
            && !known.Any(version => needs(RightsIn(version)) == isAllowed))
        {
            var did = isAllowed ? "allowed" : "denied";
            Fail(call.Broker, $"{api} of {call.Tenant.User} was {did}, against all ACLs during the request");
        }

        TenantRights RightsIn(AccessVersion version) =>
            (operation, type) => Allows(version, call.Tenant, operation, type, NameOf(type));

        string NameOf(AclResource type) => type == AclResource.Cluster ? Acl.ClusterName : call.Tenant.Topic;
    }

    /// <summary>Call when a tenant has created an ACL. No ACL ever allows that.</summary>
    public void OnTenantAltered(TenantCall call) =>
        Fail(call.Broker, $"{call.Tenant.User} created an ACL without the permission Alter on the cluster");

    /// <summary>Call when the creation or deletion of an ACL is acknowledged.</summary>
    public void OnChanged(Acl acl, Instant sentAt, bool isCreated)
    {
        var isCommitted = plan.Controllers.SelectMany(node => versions.Since(node, sentAt))
            .Any(version => SenderRights.AclsOf(version.Security).Contains(acl) == isCreated);
        if (world.Promises.Judges(PromiseId, world.Damage.ExcuseForMetadata) && !isCommitted)
        {
            var change = isCreated ? "creation" : "deletion";
            Fail(NodeId.None, $"the {change} of {acl} was acknowledged, but no controller has applied it");
        }
    }

    private bool Allows(
        AccessVersion version, TenantPlan tenant, AclOperation operation, AclResource type, string name) =>
        new SenderRights(plan.Security, version.Security, tenant.User, SimNode.HostOf(new NodeId(tenant.Id)))
            .May(operation, type, name);

    private void Fail(NodeId node, string words) => world.Fail(new BrokenPromise(PromiseId, words), node);
}

/// <summary>Whether a tenant may perform the operation on its resource of this type.</summary>
internal delegate bool TenantRights(AclOperation operation, AclResource type);
