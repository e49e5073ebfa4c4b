using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire.Messages;
using Result = Testbed.Client.AdminResult<System.Collections.Generic.IReadOnlyList<Testbed.Client.Acl>>;

namespace Testbed.Client;

/// <summary>
/// Lists, creates and deletes ACLs. A result has the first error of any item, although other items may have
/// succeeded. Timeouts are in milliseconds.
/// </summary>
public sealed class AclAdmin(ClusterClient cluster)
{
    public async EngineTask<Result> Describe(AclFilter filter, long timeoutMs)
    {
        var request = new DescribeAclsRequest
        {
            ResourceTypeFilter = (sbyte)filter.Resource,
            ResourceNameFilter = filter.Name,
            PatternTypeFilter = (sbyte)filter.Pattern,
            PrincipalFilter = filter.Principal,
            HostFilter = filter.Host,
            Operation = (sbyte)filter.Operation,
            PermissionType = (sbyte)filter.Permission,
        };
        var outcome = await cluster.SendToAny<DescribeAclsResponse>(request, Terms(timeoutMs), true);
        return !outcome.TryResponse(out var response) ? Result.NoResponse(outcome)
            : Result.Of(
                [(response.ErrorCode, response.ErrorMessage)], [.. response.Resources.SelectMany(Read)]);
    }

    /// <summary>Creating an ACL that exists already succeeds.</summary>
    public async EngineTask<Result> Create(IReadOnlyList<Acl> acls, long timeoutMs)
    {
        var request = new CreateAclsRequest
        {
            Creations =
            [
                .. acls.Select(static acl => new CreateAclsRequestAclCreation
                {
                    ResourceType = (sbyte)acl.Resource,
                    ResourceName = acl.Name,
                    ResourcePatternType = (sbyte)acl.Pattern,
                    Principal = acl.Principal,
                    Host = acl.Host,
                    Operation = (sbyte)acl.Operation,
                    PermissionType = (sbyte)acl.Permission,
                }),
            ],
        };
        var outcome = await cluster.SendToAny<CreateAclsResponse>(request, Terms(timeoutMs), false);
        return !outcome.TryResponse(out var response) ? Result.NoResponse(outcome)
            : Result.Of(response.Results.Select(static one => (one.ErrorCode, one.ErrorMessage)), acls);
    }

    /// <summary>Deletes the ACLs that match any filter, and returns them.</summary>
    public async EngineTask<Result> Delete(IReadOnlyList<AclFilter> filters, long timeoutMs)
    {
        var request = new DeleteAclsRequest
        {
            Filters =
            [
                .. filters.Select(static filter => new DeleteAclsRequestFilter
                {
                    ResourceTypeFilter = (sbyte)filter.Resource,
                    ResourceNameFilter = filter.Name,
                    PatternTypeFilter = (sbyte)filter.Pattern,
                    PrincipalFilter = filter.Principal,
                    HostFilter = filter.Host,
                    Operation = (sbyte)filter.Operation,
                    PermissionType = (sbyte)filter.Permission,
                }),
            ],
        };
        var outcome = await cluster.SendToAny<DeleteAclsResponse>(request, Terms(timeoutMs), false);
        return !outcome.TryResponse(out var response) ? Result.NoResponse(outcome) : Result.Of(
            response.FilterResults.Select(static one => (one.ErrorCode, one.ErrorMessage)),
            [.. response.FilterResults.SelectMany(static one => one.MatchingAcls).Select(Read).Distinct()]);
    }

    /// <summary>Version 1 is the first with prefixes.</summary>
    private static RequestOptions Terms(long timeoutMs) => new(timeoutMs, 1);

    private static IEnumerable<Acl> Read(DescribeAclsResponseResource at) => at.Acls.Select(one =>
        new Acl((AclResource)at.ResourceType, at.ResourceName, one.Principal, (AclOperation)one.Operation)
        {
            Pattern = (AclPattern)at.PatternType,
            Host = one.Host,
            Permission = (AclPermission)one.PermissionType,
        });

    private static Acl Read(DeleteAclsResponseMatchingAcl one) =>
        new((AclResource)one.ResourceType, one.ResourceName, one.Principal, (AclOperation)one.Operation)
        {
            Pattern = (AclPattern)one.PatternType,
            Host = one.Host,
            Permission = (AclPermission)one.PermissionType,
        };
}
