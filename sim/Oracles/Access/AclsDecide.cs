using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Authorization;
using Testbed.Sim.Plans;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks promise A2: a broker allows or denies an operation only if some version of its ACLs says so. The
/// rules are written again here, so that a mistake in the broker's authorizer shows.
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
        if (!known.Any(version => needs(RightsIn(version)) == isAllowed) && !world.Damage.IsAny)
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
            .Any(version => AclsOf(version).Contains(acl) == isCreated);
        if (!isCommitted && !world.Damage.IsAny)
        {
            var change = isCreated ? "creation" : "deletion";
            Fail(NodeId.None, $"the {change} of {acl} was acknowledged, but no controller has applied it");
        }
    }

    private bool Allows(
        AccessVersion version, TenantPlan tenant, AclOperation operation, AclResource type, string name)
    {
        var named = AclsOf(version).Where(acl => acl.Resource == type && Names(acl, name)).ToList();
        if (!plan.Security!.HasAuthorizer || named.Count == 0)
        {
            return !plan.Security.HasAuthorizer || plan.Security.AllowsWithoutAcl;
        }
        var own = named.FindAll(acl =>
            (acl.Principal == "User:*" || acl.Principal == SimUsers.Principal(tenant.User))
            && (acl.Host == "*" || acl.Host == SimNode.HostOf(new NodeId(tenant.Id))));
        AclOperation[] implying = operation switch
        {
            AclOperation.Describe =>
                [AclOperation.Read, AclOperation.Write, AclOperation.Delete, AclOperation.Alter],
            AclOperation.DescribeConfigs => [AclOperation.AlterConfigs],
            _ => [],
        };
        return !Has(AclPermission.Deny, operation)
            && implying.Append(operation).Any(granted => Has(AclPermission.Allow, granted));

        bool Has(AclPermission permission, AclOperation wanted) => own.Exists(acl =>
            acl.Permission == permission && (acl.Operation == wanted || acl.Operation == AclOperation.All));
    }

    private static bool Names(Acl acl, string name) => acl.Pattern == AclPattern.Prefixed
        ? name.StartsWith(acl.Name, StringComparison.Ordinal)
        : acl.Name == name || acl.Name == "*";

    private static IEnumerable<Acl> AclsOf(AccessVersion version) =>
        version.Security.AccessControlEntries.Values.Select(Read);

    private static Acl Read(AccessControlEntryRecord one) =>
        new((AclResource)one.ResourceType, one.ResourceName, one.Principal, (AclOperation)one.Operation)
        {
            Pattern = (AclPattern)one.PatternType,
            Host = one.Host,
            Permission = (AclPermission)one.PermissionType,
        };

    private void Fail(NodeId node, string words) => world.Fail(new BrokenPromise(PromiseId, words), node);
}

/// <summary>Whether a tenant may perform the operation on its resource of this type.</summary>
internal delegate bool TenantRights(AclOperation operation, AclResource type);
