using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Node.Controller;
using Testbed.Sim.Plans;
using Testbed.Wire.Messages;
using static Testbed.Client.AclOperation;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Says what one version of the ACLs allows a user on a host. The rules are written again here, so that a
/// mistake in the broker's authorizer shows.
/// </summary>
internal sealed record SenderRights(SecurityPlan? Plan, SecurityImage Security, string User, string Host)
{
    public string Principal => SimUsers.Principal(User);

    public static Acl Read(AccessControlEntryRecord one) =>
        new((AclResource)one.ResourceType, one.ResourceName, one.Principal, (AclOperation)one.Operation)
        {
            Pattern = (AclPattern)one.PatternType,
            Host = one.Host,
            Permission = (AclPermission)one.PermissionType,
        };

    public static IEnumerable<Acl> AclsOf(SecurityImage security) =>
        security.AccessControlEntries.Values.Select(Read);

    /// <summary>Whether the ACL applies to a resource of this name.</summary>
    public static bool Names(Acl acl, string name) => acl.Pattern == AclPattern.Prefixed
        ? name.StartsWith(acl.Name, StringComparison.Ordinal)
        : acl.Name == name || acl.Name == "*";

    public bool May(AclOperation operation, AclResource type, string name = Acl.ClusterName)
    {
        if (Plan is not { HasAuthorizer: true } || SimUsers.SuperUsers.Contains(User))
        {
            return true;
        }
        var named = AclsOf(Security).Where(acl => acl.Resource == type && Names(acl, name)).ToList();
        if (named.Count == 0)
        {
            return Plan.AllowsWithoutAcl;
        }
        var own = named.FindAll(acl =>
            (acl.Principal == "User:*" || acl.Principal == Principal)
            && (acl.Host == "*" || acl.Host == Host || HostInterval.Of(acl.Host)?.Has(Host) == true));
        AclOperation[] implying = operation switch
        {
            Describe => [AclOperation.Read, Write, Delete, Alter],
            DescribeConfigs => [AlterConfigs],
            _ => [],
        };
        return !Has(AclPermission.Deny, operation)
            && implying.Append(operation).Any(granted => Has(AclPermission.Allow, granted));

        bool Has(AclPermission permission, AclOperation wanted) => own.Exists(acl =>
            acl.Permission == permission && (acl.Operation == wanted || acl.Operation == All));
    }

    /// <summary>Returns one bit for each operation that is allowed on the topic (KIP-430).</summary>
    public int OperationsOn(string topic) => BitsOf(
        AclResource.Topic,
        topic,
        [AclOperation.Read, Write, Create, Delete, Alter, Describe, DescribeConfigs, AlterConfigs]);

    /// <summary>A sender that may not describe the cluster learns of no operation.</summary>
    public int OperationsOnCluster() => !May(Describe, AclResource.Cluster) ? 0 : BitsOf(
        AclResource.Cluster,
        Acl.ClusterName,
        [Create, Alter, Describe, ClusterAction, DescribeConfigs, AlterConfigs, IdempotentWrite]);

    private int BitsOf(AclResource type, string name, AclOperation[] operations) =>
        operations.Where(it => May(it, type, name)).Sum(static it => 1 << (int)it);
}
