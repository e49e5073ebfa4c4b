using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Authorization;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Controller;

/// <summary>
/// Handles CreateAcls, DeleteAcls and DescribeAcls (KIP-140). Version 0 knows only literal names, so its
/// filters never match a prefix.
/// </summary>
internal static class AclRequests
{
    private static AdminError TooMany { get; } = new(
        ErrorCode.PolicyViolation, $"one request may change at most {Limits.AclsPerRequest} ACLs; split it");

    private static AdminError TooBroad { get; } = new(
        ErrorCode.PolicyViolation,
        $"the filters of one request may take at most {Limits.SearchSteps} comparisons; split it");

    private static AdminError UnknownValue { get; } = new(
        ErrorCode.InvalidRequest, "the resource type, pattern type, operation or permission is unknown");

    private static AdminError NoSuchHost { get; } = new(
        ErrorCode.InvalidRequest,
        "the ACL would deny nothing, because its host is not the IP address of a client; give an address, "
            + "a range or *, and no name or port");

    private static AdminError NoRange { get; } = new(
        ErrorCode.InvalidRequest,
        "the host of an ACL is *, an IP address, or a range in CIDR notation such as 10.0.0.0/8 or fd00::/8");

    /// <summary>
    /// Whether the request has a number without a meaning. Kafka then closes the connection.
    /// </summary>
    public static bool IsMalformed(CreateAclsRequest request) => request.Creations.Exists(static one =>
        !IsKnown(Filter(one.ResourceType, one.ResourcePatternType, one.Operation, one.PermissionType)));

    public static CreateAclsResponse Respond(MetadataDraft draft, CreateAclsRequest request, Prng ids)
    {
        var response = new CreateAclsResponse();
        foreach (var creation in request.Creations)
        {
            var record = new AccessControlEntryRecord
            {
                Id = ids.NextUuid(),
                ResourceType = creation.ResourceType,
                ResourceName = creation.ResourceName,
                PatternType = creation.ResourcePatternType,
                Principal = creation.Principal,
                Host = creation.Host,
                Operation = creation.Operation,
                PermissionType = creation.PermissionType,
            };
            var acl = AclIndex.Read(record);
            var isTooMany = request.Creations.Count > Limits.AclsPerRequest;
            var exists = !isTooMany && draft.Image.Acls.Has(record);
            var error = isTooMany ? TooMany
                : Problem(acl) is { } problem ? new AdminError(ErrorCode.InvalidRequest, problem)
                : exists ? null
                : HostProblem(draft.Image, acl);
            if (error is null && !exists)
            {
                draft.Add(record);
            }
            response.Results.Add(new() { ErrorCode = error?.Code ?? default, ErrorMessage = error?.Message });
        }
        return response;
    }

    /// <summary>Matches every filter against the ACLs as they were before the request.</summary>
    public static DeleteAclsResponse Respond(MetadataDraft draft, DeleteAclsRequest request)
    {
        var (before, left) = (new AclSearch(draft.Image), Limits.AclsPerRequest);
        var response = new DeleteAclsResponse();
        foreach (var one in request.Filters)
        {
            var filter = Filter(one);
            var found = left > 0 && !before.IsExhausted ? before.Find(filter) : null;
            var error = !IsKnown(filter) ? UnknownValue
                : found is null && left > 0 ? TooBroad
                : found is null || found.Count > left ? TooMany
                : null;
            left -= Math.Max(1, found?.Count ?? 0);
            found = error is null ? found! : [];
            draft.Add(found.Where(acl => draft.Image.Security.AccessControlEntries.ContainsKey(acl.Id))
                .Select(static acl => new RemoveAccessControlEntryRecord { Id = acl.Id }));
            response.FilterResults.Add(new()
            {
                ErrorCode = error?.Code ?? default,
                ErrorMessage = error?.Message,
                MatchingAcls = found.ConvertAll(Deleted),
            });
        }
        return response;
    }

    public static DescribeAclsResponse Respond(MetadataImage image, DescribeAclsRequest one)
    {
        var filter = Filter(one.ResourceTypeFilter, one.PatternTypeFilter, one.Operation, one.PermissionType)
            with { Name = one.ResourceNameFilter, Principal = one.PrincipalFilter, Host = one.HostFilter };
        if (!IsKnown(filter))
        {
            return new() { ErrorCode = UnknownValue.Code, ErrorMessage = UnknownValue.Message };
        }
        var resources = new AclSearch(image).Find(filter)
            .GroupBy(static acl => (acl.ResourceType, acl.ResourceName, acl.PatternType));
        return new()
        {
            ErrorMessage = "",
            Resources = [.. resources.Select(static acls => Described([.. acls]))],
        };
    }

    private static AclFilter Filter(DeleteAclsRequestFilter one) =>
        Filter(one.ResourceTypeFilter, one.PatternTypeFilter, one.Operation, one.PermissionType)
            with { Name = one.ResourceNameFilter, Principal = one.PrincipalFilter, Host = one.HostFilter };

    private static AclFilter Filter(sbyte resource, sbyte pattern, sbyte operation, sbyte permission) => new()
    {
        Resource = (AclResource)resource,
        Pattern = (AclPattern)pattern,
        Operation = (AclOperation)operation,
        Permission = (AclPermission)permission,
    };

    private static bool IsKnown(AclFilter filter) => filter is
    {
        Resource: >= AclResource.Any and <= AclResource.User,
        Pattern: >= AclPattern.Any and <= AclPattern.Prefixed,
        Operation: >= AclOperation.Any and <= AclOperation.TwoPhaseCommit,
        Permission: >= AclPermission.Any and <= AclPermission.Allow,
    };

    private static string? Problem(Acl acl) => acl switch
    {
        { Resource: <= AclResource.Any or > AclResource.User } => "an ACL needs one resource type",
        { Pattern: not (AclPattern.Literal or AclPattern.Prefixed) } =>
            "the pattern type of an ACL is LITERAL or PREFIXED",
        { Operation: <= AclOperation.Any or > AclOperation.TwoPhaseCommit } => "an ACL needs one operation",
        { Permission: not (AclPermission.Allow or AclPermission.Deny) } => "an ACL either allows or denies",
        { Name: "" } => "an ACL needs a resource name, or * for all",
        { Resource: AclResource.Cluster, Name: not Acl.ClusterName } =>
            $"the name of the cluster resource is {Acl.ClusterName}",
        _ when !acl.Principal.Contains(':') => $"the principal has no type; write User:{acl.Principal}",
        _ => null,
    };

    private static AdminError? HostProblem(MetadataImage image, Acl acl)
    {
        var lack = MetadataVersions.Lack(image, MetadataVersions.WithAddressRanges, "address ranges in ACLs");
        if (acl.Host.Contains('/'))
        {
            return lack is not null ? new AdminError(ErrorCode.UnsupportedVersion, lack)
                : AclIndex.HasRange(acl) ? null
                : NoRange;
        }
        return AclIndex.DeniesNoHost(acl) ? NoSuchHost
            : lack is null && acl.Host.Length == 0 ? NoRange
            : null;
    }

    private static DescribeAclsResponseResource Described(List<AccessControlEntryRecord> acls) => new()
    {
        ResourceType = acls[0].ResourceType,
        ResourceName = acls[0].ResourceName,
        PatternType = acls[0].PatternType,
        Acls = acls.ConvertAll(static acl => new DescribeAclsResponseAclDescription
        {
            Principal = acl.Principal,
            Host = acl.Host,
            Operation = acl.Operation,
            PermissionType = acl.PermissionType,
        }),
    };

    private static DeleteAclsResponseMatchingAcl Deleted(AccessControlEntryRecord acl) => new()
    {
        ErrorMessage = null,
        ResourceType = acl.ResourceType,
        ResourceName = acl.ResourceName,
        PatternType = acl.PatternType,
        Principal = acl.Principal,
        Host = acl.Host,
        Operation = acl.Operation,
        PermissionType = acl.PermissionType,
    };
}
