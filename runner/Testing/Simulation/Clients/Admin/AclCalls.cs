using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Testbed.Wire.Messages;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>The calls of a simulated admin client about access control lists.</summary>
internal static class AclCalls
{
    public static Task CreateAcls(
        this AdminCalls calls, IEnumerable<AclBinding> bindings, CreateAclsOptions options)
    {
        calls.Link.Enter();
        var all = bindings.NotEmpty().ConvertAll(static one =>
            Whole(new() { PatternFilter = one.Pattern?.ToFilter(), EntryFilter = one.Entry?.ToFilter() }));
        var deadline = calls.Enter(options.RequestTimeout);
        var request = new CreateAclsRequest();
        foreach (var (pattern, entry) in all.Select(Known))
        {
            if (pattern is { Name: null } or { Type: ResourceType.Any }
                    or { ResourcePatternType: ResourcePatternType.Any or ResourcePatternType.Match }
                || entry is { Principal: null } or { Host: null } or { Operation: AclOperation.Any }
                    or { PermissionType: AclPermissionType.Any })
            {
                throw Errors.Exception(ErrorCode.Unknown, "No field of an ACL may be null, Any or Match.");
            }
            request.Creations.Add(new()
            {
                ResourceType = (sbyte)pattern.Type,
                ResourceName = pattern.Name,
                ResourcePatternType = (sbyte)pattern.ResourcePatternType,
                Principal = entry.Principal,
                Host = entry.Host,
                Operation = (sbyte)entry.Operation,
                PermissionType = (sbyte)entry.PermissionType,
            });
        }
        return calls.Ask(request, deadline, static (CreateAclsResponse response) => response.Results
            .Select(static one => new CreateAclReport { Error = one.ErrorCode.OfBroker(one.ErrorMessage) })
            .OrThrow(static one => one.Error, static reports => new CreateAclsException(reports)));
    }

    public static Task<DescribeAclsResult> DescribeAcls(
        this AdminCalls calls, AclBindingFilter filter, DescribeAclsOptions options)
    {
        calls.Link.Enter();
        var (whole, deadline) = (Whole(filter), calls.Enter(options.RequestTimeout));
        var fields = Encode(whole);
        var request = new DescribeAclsRequest
        {
            ResourceTypeFilter = fields.ResourceTypeFilter,
            ResourceNameFilter = fields.ResourceNameFilter,
            PatternTypeFilter = fields.PatternTypeFilter,
            PrincipalFilter = fields.PrincipalFilter,
            HostFilter = fields.HostFilter,
            Operation = fields.Operation,
            PermissionType = fields.PermissionType,
        };
        return calls.Ask(request, deadline, static (DescribeAclsResponse response) =>
        {
            response.ErrorCode.ThrowIfFailed(response.ErrorMessage);
            var found = response.Resources.SelectMany(static on => on.Acls, static (on, one) => new AclBinding
            {
                Pattern = Pattern(on.ResourceType, on.ResourceName, on.PatternType),
                Entry = Entry(one.Principal, one.Host, one.Operation, one.PermissionType),
            });
            return new DescribeAclsResult { AclBindings = [.. found] };
        });
    }

    public static Task<List<DeleteAclsResult>> DeleteAcls(
        this AdminCalls calls, IEnumerable<AclBindingFilter> filters, DeleteAclsOptions options)
    {
        calls.Link.Enter();
        var (all, deadline) = (filters.NotEmpty().ConvertAll(Whole), calls.Enter(options.RequestTimeout));
        var request = new DeleteAclsRequest { Filters = all.ConvertAll(Encode) };
        return calls.Ask(request, deadline, static (DeleteAclsResponse response) => response.FilterResults
            .Select(static result => new DeleteAclsReport
            {
                Error = result.ErrorCode.OfBroker(result.ErrorMessage),
                AclBindings = result.MatchingAcls.ConvertAll(static one => new AclBinding
                {
                    Pattern = Pattern(one.ResourceType, one.ResourceName, one.PatternType),
                    Entry = Entry(one.Principal, one.Host, one.Operation, one.PermissionType),
                }),
            })
            .OrThrow(static one => one.Error, static reports => new DeleteAclsException(reports))
            .ConvertAll(static one => new DeleteAclsResult { AclBindings = one.AclBindings }));
    }

    private static AclBindingFilter Whole(AclBindingFilter filter) =>
        filter is { PatternFilter: not null, EntryFilter: not null }
            ? filter
            : throw new ArgumentNullException(nameof(filter), "An ACL needs a pattern and an entry.");

    private static (ResourcePatternFilter, AccessControlEntryFilter) Known(AclBindingFilter filter) =>
        filter.PatternFilter is { Type: ResourceType.Unknown }
            or { ResourcePatternType: ResourcePatternType.Unknown }
        || filter.EntryFilter is { Operation: AclOperation.Unknown }
            or { PermissionType: AclPermissionType.Unknown }
            ? throw Errors.Exception(ErrorCode.Unknown, "No field of an ACL may be Unknown.")
            : (filter.PatternFilter, filter.EntryFilter);

    private static DeleteAclsRequestFilter Encode(AclBindingFilter filter)
    {
        var (pattern, entry) = Known(filter);
        return new()
        {
            ResourceTypeFilter = (sbyte)pattern.Type,
            ResourceNameFilter = pattern.Name,
            PatternTypeFilter = (sbyte)pattern.ResourcePatternType,
            PrincipalFilter = entry.Principal,
            HostFilter = entry.Host,
            Operation = (sbyte)entry.Operation,
            PermissionType = (sbyte)entry.PermissionType,
        };
    }

    private static ResourcePattern Pattern(sbyte type, string name, sbyte pattern) =>
        new() { Type = (ResourceType)type, Name = name, ResourcePatternType = (ResourcePatternType)pattern };

    private static AccessControlEntry Entry(
        string principal, string host, sbyte operation, sbyte permission) => new()
    {
        Principal = principal,
        Host = host,
        Operation = (AclOperation)operation,
        PermissionType = (AclPermissionType)permission,
    };
}
