using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Settings;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Authorization;

/// <summary>Decides whether a principal may perform an operation on a resource.</summary>
/// <param name="settings">Provides super.users and allow.everyone.if.no.acl.found.</param>
/// <param name="acls">
/// Returns the committed ACLs, or null until the node has replayed the metadata log. Only super users are
/// allowed before that, because a missing ACL may be a denial.
/// </param>
/// <param name="trace">Receives the denials.</param>
internal sealed class Authorizer(
    SecuritySettings settings,
    Func<ImmutableSortedDictionary<Uuid, AccessControlEntryRecord>?> acls,
    ITrace trace)
{
    private const string NoTopic = "?";    // a name that only wildcards match

    private (object? Records, AclTable? Table) _built;
    private AclIndex? _index;

    /// <inheritdoc cref="AclIndex.GrantsRanges"/>
    internal Func<bool> GrantsRanges { get; init; } = static () => false;

    /// <summary>Returns the same ACLs as a table that their source keeps up to date.</summary>
    internal Func<AclTable>? KeptTable { get; init; }

    /// <summary>An object that is replaced whenever the ACLs change; null until they are known.</summary>
    internal AclIndex? Index
    {
        get
        {
            var hasLevelRisen =
                _index is { GrantsRanges: false, Table.WithRange.IsEmpty: false } && GrantsRanges();
            if (CurrentTable() is { } current && (hasLevelRisen || !ReferenceEquals(current, _index?.Table)))
            {
                (var earlier, _index) = (_index, new AclIndex(current, GrantsRanges()));
                foreach (var acl in _index.DoubtfulSince(earlier))
                {
                    trace.Emit(new DoubtfulAclFound(acl));
                }
            }
            return _index;
        }
    }

    public bool Allows(Requester who, AclOperation operation, AclResource type, string name) =>
        settings.SuperUsers.Contains(who.Principal) || Index?.Find(who, operation, type, name) switch
        {
            AclIndex.Finding.Allowed => true,
            AclIndex.Finding.NoAcl => settings.AllowsWithoutAcl,
            _ => false,
        };

    public bool AllowsAnyTopic(Requester who, AclOperation operation) =>
        Allows(who, operation, AclResource.Topic, NoTopic) || Index?.AllowsAnyTopic(who, operation) == true;

    /// <inheritdoc cref="AclIndex.FindNarrowing"/>
    public Acl? FindNarrowing(Requester who, IReadOnlyList<Requester> elsewhere) =>
        settings.SuperUsers.Contains(who.Principal) ? null : Index?.FindNarrowing(who, elsewhere);

    /// <summary>Returns an authorizer with the current ACLs, which another thread may ask.</summary>
    internal Authorizer Snapshot() => new(settings, static () => null, trace) { _index = Index };

    internal void Report(in AccessDenied denial) => trace.Emit(denial);

    private AclTable? CurrentTable()
    {
        if (acls() is { } records && !ReferenceEquals(records, _built.Records))
        {
            _built = (records, KeptTable?.Invoke() ?? AclTable.Of(records.Values));
        }
        return _built.Table;
    }
}

/// <summary>Trace event: a request named a resource for which its sender lacks the permission.</summary>
internal readonly record struct AccessDenied(
    Requester Who, ApiKey Api, AclOperation Operation, AclResource Resource, string ResourceName)
    : ITraceEvent
{
    public string Name => "access-denied";

    /// <summary>True for a request to the schema registry, which has no <see cref="Api"/>.</summary>
    internal bool IsOfRegistry { get; init; }

    internal string ApiName => IsOfRegistry ? "SchemaRegistry" : Api.ToString();

    public void Describe(ITraceFields fields)
    {
        fields.Add("principal", Who.Principal);
        fields.Add("host", Who.Host);
        fields.Add("api", ApiName);
        fields.Add("operation", Operation.ToString());
        fields.Add("resource", $"{Resource}:{ResourceName}");
    }
}

/// <summary>Trace event: a stored ACL denies no host, or has a range too early.</summary>
internal readonly record struct DoubtfulAclFound(Acl Acl) : ITraceEvent
{
    public string Name => AclIndex.HasRange(Acl) ? "early-address-range" : "denial-without-effect";

    public string Warning => $"an ACL of {Acl.Principal} on {Acl.Resource} '{Acl.Name}' " + Acl switch
    {
        _ when !AclIndex.HasRange(Acl) => $"denies nothing, because no client has the address '{Acl.Host}'. "
            + "Replace it with ACLs for IP addresses or ranges.",
        { Permission: AclPermission.Deny } => $"denies the range {Acl.Host}, which Kafka 4.3 and earlier "
            + "releases of Testbed ignore. Remove it if that is not wanted.",
        _ => $"allows nothing to the range {Acl.Host}, because metadata.version is below 4.4-IV1. Remove it, "
            + "raise the level, and add it again.",
    };

    public void Describe(ITraceFields fields)
    {
        fields.Add("principal", Acl.Principal);
        fields.Add("host", Acl.Host);
        fields.Add("resource", $"{Acl.Resource}:{Acl.Name}");
    }
}
