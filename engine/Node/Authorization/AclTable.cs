using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Settings;
using Testbed.Wire.Messages;

namespace Testbed.Node.Authorization;

/// <summary>
/// One version of the ACLs, ordered by resource and by principal. It is immutable, and a change shares almost
/// all of it, so adding or removing one ACL costs about the same beside any number of others.
/// </summary>
internal sealed record AclTable
{
    /// <summary>The lengths that the names of prefixed ACLs have.</summary>
    public ImmutableArray<int> PrefixLengths { get; private init; } = [];

    /// <summary>The ACLs whose host is a range of addresses.</summary>
    public ImmutableSortedSet<StoredAcl> WithRange { get; private init; } = Sorted(CompareIds);

    /// <summary>The ACLs that deny a host which no client can have.</summary>
    public ImmutableSortedSet<StoredAcl> DenyingNoHost { get; private init; } = Sorted(CompareIds);

    /// <summary>Ordered by resource, then by principal, then by host, then by id.</summary>
    private ImmutableSortedSet<StoredAcl> ByResource { get; init; } = Sorted(static (one, other) =>
        CompareResources(one.Acl, other.Acl) is not 0 and var order ? order
        : one.Acl.Principal == other.Acl.Principal && one.Acl.Host != other.Acl.Host
            ? string.CompareOrdinal(one.Acl.Host, other.Acl.Host)
            : ComparePrincipals(one, other));

    private ImmutableSortedSet<StoredAcl> ByPrincipal { get; init; } = Sorted(ComparePrincipals);

    private ImmutableSortedDictionary<int, int> PrefixCounts { get; init; } =
        ImmutableSortedDictionary<int, int>.Empty;

    public static AclTable Of(IEnumerable<AccessControlEntryRecord> records) =>
        records.Aggregate(new AclTable(), static (table, record) => table.With(record));

    public AclTable With(AccessControlEntryRecord record) =>
        Changed(StoredAcl.Of(record), +1, static (set, acl) => set.Add(acl));

    public AclTable Without(AccessControlEntryRecord record) =>
        Changed(StoredAcl.Of(record), -1, static (set, acl) => set.Remove(acl));

    /// <summary>Whether the table has a record that differs from this one in nothing but its id.</summary>
    public bool Has(AccessControlEntryRecord record)
    {
        var (acl, written) = (StoredAcl.Of(record).Acl, AclIndex.Read(record));
        return From(ByResource, acl)
            .TakeWhile(it => CompareResources(it.Acl, acl) == 0)
            .TakeWhile(it => it.Acl.Principal == acl.Principal && it.Acl.Host == acl.Host)
            .Any(it => AclIndex.Read(it.Record) == written);
    }

    /// <summary>Returns the ACLs of one resource, or only those of one principal there.</summary>
    public IEnumerable<StoredAcl> On(AclResource type, AclPattern pattern, string name, string? principal)
    {
        var first = new Acl(type, name, principal ?? "", AclOperation.Any) { Pattern = pattern, Host = "" };
        return From(ByResource, first).TakeWhile(it =>
            CompareResources(it.Acl, first) == 0 && (principal is null || it.Acl.Principal == principal));
    }

    /// <summary>Returns the ACLs of one principal, in the order of their ids.</summary>
    public IEnumerable<StoredAcl> OfPrincipal(string principal) =>
        From(ByPrincipal, new Acl(AclResource.Any, "", principal, AclOperation.Any))
            .TakeWhile(it => it.Acl.Principal == principal);

    private static IEnumerable<StoredAcl> From(ImmutableSortedSet<StoredAcl> sorted, Acl first)
    {
        for (var i = ~sorted.IndexOf(new StoredAcl(null!, first, null)); i < sorted.Count; i++)
        {
            yield return sorted[i];
        }
    }

    private static ImmutableSortedSet<StoredAcl> Sorted(Comparison<StoredAcl> order) =>
        ImmutableSortedSet.Create<StoredAcl>(Comparer<StoredAcl>.Create(order));

    private static int CompareResources(Acl one, Acl other) =>
        one.Resource != other.Resource ? (int)one.Resource - (int)other.Resource
        : one.Pattern != other.Pattern ? (int)one.Pattern - (int)other.Pattern
        : string.CompareOrdinal(one.Name, other.Name);

    private static int ComparePrincipals(StoredAcl one, StoredAcl other) =>
        string.CompareOrdinal(one.Acl.Principal, other.Acl.Principal) is not 0 and var order
            ? order
            : CompareIds(one, other);

    /// <summary>The start of a search has no record, and comes before all ids.</summary>
    private static int CompareIds(StoredAcl one, StoredAcl other) =>
        Nullable.Compare<Uuid>(one.Record?.Id, other.Record?.Id);

    private AclTable Changed(
        StoredAcl stored,
        int change,
        Func<ImmutableSortedSet<StoredAcl>, StoredAcl, ImmutableSortedSet<StoredAcl>> apply)
    {
        var counts = PrefixCounts;
        if (stored.Acl is { Pattern: AclPattern.Prefixed, Name.Length: var length })
        {
            var count = (counts.TryGetValue(length, out var known) ? known : 0) + change;
            counts = count == 0 ? counts.Remove(length) : counts.SetItem(length, count);
        }
        return new AclTable
        {
            ByResource = apply(ByResource, stored),
            ByPrincipal = apply(ByPrincipal, stored),
            WithRange = stored.Range is null ? WithRange : apply(WithRange, stored),
            DenyingNoHost = AclIndex.DeniesNoHost(stored.Acl) ? apply(DenyingNoHost, stored) : DenyingNoHost,
            PrefixCounts = counts,
            PrefixLengths = counts.Count == PrefixCounts.Count ? PrefixLengths : [.. counts.Keys],
        };
    }
}

/// <summary>
/// An ACL's record, its meaning with the host in canonical form, and its range if it has one.
/// </summary>
internal sealed record StoredAcl(AccessControlEntryRecord Record, Acl Acl, AddressRange? Range)
{
    public static StoredAcl Of(AccessControlEntryRecord record)
    {
        var range = AddressRange.TryParse(record.Host);
        var host = range is null ? IpSyntax.Canonical(record.Host) : record.Host;
        return new(record, AclIndex.Read(record) with { Host = host }, range);
    }
}
