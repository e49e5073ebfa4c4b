using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Client;
using Testbed.Node.Settings;
using Testbed.Wire.Messages;

namespace Testbed.Node.Authorization;

/// <summary>
/// Decides requests by one version of the ACLs, with the rules of Kafka's StandardAuthorizer. A check costs a
/// few lookups for each distinct length of a prefix, and reads only the ACLs of the resource and the sender.
/// </summary>
internal sealed class AclIndex(AclTable table, bool grantsRanges)
{
    private const string AllUsers = "User:*";

    public AclIndex(IEnumerable<AccessControlEntryRecord> records)
        : this(AclTable.Of(records), grantsRanges: false)
    {
    }

    /// <summary>The outcomes, in ascending order of precedence.</summary>
    internal enum Finding
    {
        /// <summary>No ACL names the resource, for any principal.</summary>
        NoAcl,
        NotAllowed,
        Allowed,
        Denied,
    }

    /// <summary>
    /// Whether metadata.version has address ranges. Below that level, a stored range can only deny.
    /// </summary>
    public bool GrantsRanges => grantsRanges;

    public AclTable Table => table;

    public static bool HasRange(Acl acl) => AddressRange.TryParse(acl.Host) is not null;

    public static bool MatchesNoHost(Acl acl) =>
        acl.Host != Acl.Wildcard && !IpSyntax.CanBePeer(acl.Host) && !HasRange(acl);

    public static bool DeniesNoHost(Acl acl) => acl.Permission == AclPermission.Deny && MatchesNoHost(acl);

    public static Acl Read(AccessControlEntryRecord acl) =>
        new((AclResource)acl.ResourceType, acl.ResourceName, acl.Principal, (AclOperation)acl.Operation)
        {
            Pattern = (AclPattern)acl.PatternType,
            Host = acl.Host,
            Permission = (AclPermission)acl.PermissionType,
        };

    /// <summary>
    /// Returns the ACLs that deny no host, or have a range too early, unless an earlier version had them too.
    /// Kafka and earlier releases have accepted such ACLs.
    /// </summary>
    public IEnumerable<Acl> DoubtfulSince(AclIndex? earlier)
    {
        var before = earlier?.Table ?? new AclTable();
        var early = grantsRanges ? [] : Added(table.WithRange, before.WithRange);
        return Added(table.DenyingNoHost, before.DenyingNoHost).Concat(early).Distinct();

        static IEnumerable<Acl> Added(
            ImmutableSortedSet<StoredAcl> now, ImmutableSortedSet<StoredAcl> then) =>
            now == then ? [] : now.Where(it => !then.Contains(it)).Select(static it => it.Acl);
    }

    public Finding Find(Requester who, AclOperation operation, AclResource type, string name)
    {
        var (found, address) = (Finding.NoAcl, AddressOf(who));
        Examine(AclPattern.Literal, name);
        Examine(AclPattern.Literal, Acl.Wildcard);
        foreach (var length in table.PrefixLengths)
        {
            if (length <= name.Length)
            {
                Examine(AclPattern.Prefixed, name[..length]);
            }
        }
        return found;

        void Examine(AclPattern pattern, string key)
        {
            if (!table.On(type, pattern, key, principal: null).Any())
            {
                return;
            }
            found = found == Finding.NoAcl ? Finding.NotAllowed : found;
            var own = table.On(type, pattern, key, who.Principal);
            foreach (var stored in own.Concat(table.On(type, pattern, key, AllUsers)))
            {
                var finding = !Applies(stored, who, address, operation) ? Finding.NotAllowed
                    : stored.Acl.Permission == AclPermission.Allow ? Finding.Allowed
                    : Finding.Denied;
                found = (Finding)Math.Max((int)found, (int)finding);
            }
        }
    }

    /// <summary>Whether some topic name is allowed and not denied (KIP-679).</summary>
    public bool AllowsAnyTopic(Requester who, AclOperation operation) =>
        table.OfPrincipal(who.Principal).Concat(table.OfPrincipal(AllUsers)).Any(stored =>
            stored.Acl is { Resource: AclResource.Topic, Permission: AclPermission.Allow } acl
            && Applies(stored, who, AddressOf(who), operation)
            && Find(who, operation, acl.Resource, ExampleOf(acl)) == Finding.Allowed);

    /// <summary>
    /// Returns an ACL by which a user may do less at its own address than at one of these others, or null.
    /// </summary>
    public Acl? FindNarrowing(Requester who, IReadOnlyList<Requester> elsewhere) =>
        table.OfPrincipal(who.Principal).Concat(table.OfPrincipal(AllUsers)).FirstOrDefault(stored =>
            stored.Acl.Permission == AclPermission.Deny
                ? IsAt(stored, who) && !elsewhere.All(it => IsAt(stored, it))
                : !IsAt(stored, who) && elsewhere.Any(it => IsAt(stored, it)))?.Acl;

    private bool IsAt(StoredAcl stored, Requester who) => IsAt(stored, who, AddressOf(who));

    private bool IsAt(StoredAcl stored, Requester who, byte[] address) =>
        stored.Acl.Host == Acl.Wildcard || stored.Acl.Host == who.Host || IsInRange(stored, address);

    private static string ExampleOf(Acl acl) =>
        acl.Pattern == AclPattern.Prefixed ? acl.Name + '?' : acl.Name;

    private byte[] AddressOf(Requester who) => table.WithRange.IsEmpty ? [] : IpSyntax.BytesOf(who.Host);

    private bool IsInRange(StoredAcl stored, byte[] address) =>
        (grantsRanges || stored.Acl.Permission == AclPermission.Deny)
        && stored.Range?.Contains(address) == true;

    /// <summary>A permission to use a resource implies describing it. A denial implies nothing.</summary>
    private bool Applies(StoredAcl stored, Requester who, byte[] address, AclOperation operation) =>
        stored.Acl is var acl
        && IsAt(stored, who, address)
        && (acl.Operation == operation || acl.Operation == AclOperation.All
            || (acl.Permission == AclPermission.Allow && operation == acl.Operation switch
            {
                AclOperation.Read or AclOperation.Write or AclOperation.Delete or AclOperation.Alter =>
                    AclOperation.Describe,
                AclOperation.AlterConfigs => AclOperation.DescribeConfigs,
                _ => AclOperation.Unknown,
            }));
}
