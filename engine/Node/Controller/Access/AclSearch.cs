using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire.Messages;

namespace Testbed.Node.Controller;

/// <summary>
/// Finds the ACLs that match the filters of one request. A filter with a resource name or a principal reads
/// only the ACLs that have it.
/// </summary>
internal sealed class AclSearch(SecurityImage image)
{
    private readonly AccessControlEntryRecord[] _all = [.. image.AccessControlEntries.Values];
    private long _comparisons;

    /// <summary>True once the searches have taken as long as one request may.</summary>
    public bool IsExhausted => _comparisons > Limits.SearchSteps;

    private ILookup<string, AccessControlEntryRecord> ByName =>
        field ??= _all.ToLookup(static acl => acl.ResourceName, StringComparer.Ordinal);

    private ILookup<string, AccessControlEntryRecord> ByPrincipal =>
        field ??= _all.ToLookup(static acl => acl.Principal, StringComparer.Ordinal);

    /// <summary>Returns the matching ACLs in the order of their ids.</summary>
    public List<AccessControlEntryRecord> Find(AclFilter filter)
    {
        var ofName = filter is { Name: { } name, Pattern: not AclPattern.Match } ? ByName[name] : _all;
        var ofPrincipal = filter.Principal is { } principal ? ByPrincipal[principal] : _all;
        var candidates = ofName.Count() < ofPrincipal.Count() ? ofName : ofPrincipal;
        _comparisons += candidates.Count();
        return [.. candidates.Where(acl => Matches(filter, acl))];
    }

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
