using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Authorization;
using Testbed.Sim.Plans;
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
            version => Allows(version, call.Tenant, operation, topic) == isAllowed))
        {
            var (did, should) = isAllowed ? ("allowed", "deny") : ("denied", "allow");
            Fail(call.Broker, $"the broker {did} {call.Tenant.User} the operation {operation} on topic "
                + $"{topic}, but all ACLs that it had during the request {should} it");
        }
    }

    /// <summary>Call when a tenant has created an ACL. No ACL ever names the cluster.</summary>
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

    private bool Allows(AccessVersion version, TenantPlan tenant, AclOperation operation, string topic)
    {
        var ofTopic = AclsOf(version).Where(acl => Names(acl, topic)).ToList();
        if (!plan.Security!.HasAuthorizer || ofTopic.Count == 0)
        {
            return !plan.Security.HasAuthorizer || plan.Security.AllowsWithoutAcl;
        }
        var own = ofTopic.FindAll(acl =>
            (acl.Principal == "User:*" || acl.Principal == SimUsers.Principal(tenant.User))
            && (acl.Host == "*" || acl.Host == SimNode.HostOf(new NodeId(tenant.Id))));
        return !Has(AclPermission.Deny, operation)
            && (Has(AclPermission.Allow, operation) || (operation == AclOperation.Describe
                && (Has(AclPermission.Allow, AclOperation.Read)
                    || Has(AclPermission.Allow, AclOperation.Write))));

        bool Has(AclPermission permission, AclOperation wanted) => own.Exists(acl =>
            acl.Permission == permission && (acl.Operation == wanted || acl.Operation == AclOperation.All));
    }

    private static bool Names(Acl acl, string topic) => acl.Resource == AclResource.Topic
        && (acl.Pattern == AclPattern.Prefixed
            ? topic.StartsWith(acl.Name, StringComparison.Ordinal)
            : acl.Name == topic || acl.Name == "*");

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
