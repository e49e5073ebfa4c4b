using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Authorization;
using Testbed.Wire.Messages;

namespace Testbed.Node.Controller;

/// <summary>
/// Finds the ACLs that match the filters of one request. A filter with a resource name or a principal reads
/// only the ACLs that have it.
/// </summary>
internal sealed class AclSearch(MetadataImage image)
{
    private readonly IEnumerable<AccessControlEntryRecord> _all = image.Security.AccessControlEntries.Values;
    private readonly AclTable _table = image.Acls;
    private long _comparisons;

    /// <summary>True once the searches have taken as long as one request may.</summary>
    public bool IsExhausted => _comparisons > Limits.SearchSteps;

    /// <summary>Returns the matching ACLs in the order of their ids.</summary>
    public List<AccessControlEntryRecord> Find(AclFilter filter)
    {
        var candidates = Candidates(filter)?.Select(static it => it.Record).ToList() ?? [.. _all];
        _comparisons += candidates.Count;
        return [.. candidates.Where(acl => Matches(filter, acl)).OrderBy(static acl => acl.Id)];
    }

    /// <summary>Returns null if any ACL may match.</summary>
    private IEnumerable<StoredAcl>? Candidates(AclFilter filter) => filter switch
    {
        { Name: { } name, Pattern: not AclPattern.Match } =>
            from type in Enumerable.Range((int)AclResource.Topic, AclResource.User - AclResource.Topic + 1)
            from pattern in new[] { AclPattern.Literal, AclPattern.Prefixed }
            from stored in _table.On((AclResource)type, pattern, name, filter.Principal)
            select stored,
        { Principal: { } principal } => _table.OfPrincipal(principal),
        _ => null,
    };

    private static bool Matches(AclFilter filter, AccessControlEntryRecord acl) =>
        (filter.Resource == AclResource.Any || filter.Resource == (AclResource)acl.ResourceType)
        && (filter.Pattern is AclPattern.Any or AclPattern.Match
            || filter.Pattern == (AclPattern)acl.PatternType)
        && (filter.Operation == AclOperation.Any || filter.Operation == (AclOperation)acl.Operation)
        && (filter.Permission == AclPermission.Any || filter.Permission == (AclPermission)acl.PermissionType)
        && (filter.Principal ?? acl.Principal) == acl.Principal
        && (filter.Host ?? acl.Host) == acl.Host
        && (filter.Name is not { } name || name == acl.ResourceName || (filter.Pattern == AclPattern.Match
            && ((AclPattern)acl.PatternType == AclPattern.Literal
                ? acl.ResourceName == Acl.Wildcard
                : name.StartsWith(acl.ResourceName, StringComparison.Ordinal))));
}
