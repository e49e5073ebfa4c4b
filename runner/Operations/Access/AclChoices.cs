using System;
using System.Linq;
using Testbed.Client;
using Testbed.Node.Authorization;
using static Testbed.Client.AclOperation;

namespace Testbed.Operations.Access;

/// <summary>Tells which ACLs can have an effect. A broker also stores others.</summary>
internal static class AclChoices
{
    public static AclOperation[] OperationsOn(AclResource type) => [All, .. Supported(type)];

    /// <summary>Returns null for a useful ACL. The field is where the user gave the operation.</summary>
    public static string? Problem(Acl acl, string field) =>
        !acl.Principal.Contains(':')
            ? $"the principal {acl.Principal} has no type: write User:{acl.Principal}."
        : NeverMatching(acl) is { } mistake ? mistake
        : OperationsOn(acl.Resource).Contains(acl.Operation) ? null
        : $"{field}: the operations on a {acl.Resource} are {string.Join(", ", OperationsOn(acl.Resource))}.";

    private static string? NeverMatching(Acl acl) => (acl.Principal.Split(':', 2), acl) switch
    {
        ([var type, var user], _) when type.Trim().Equals("User", StringComparison.OrdinalIgnoreCase)
            && (type != "User" || user != user.Trim() || user is "") =>
            $"no user matches '{acl.Principal}': write User:{(user.Trim() is "" ? "NAME" : user.Trim())}.",
        (_, { Resource: AclResource.Topic, Name: var name })
            when (name, acl.Pattern) is not (Acl.Wildcard, AclPattern.Literal)
                && !name.All(static it => char.IsAsciiLetterOrDigit(it) || it is '.' or '_' or '-') =>
            $"no topic matches '{name}'. A * stands only alone; for the start of a name, choose a prefixed "
                + "pattern.",
        _ when AclIndex.MatchesNoHost(acl) =>
            $"no client has the address '{acl.Host}': give an IP address, a range, or * for all.",
        _ => null,
    };

    private static AclOperation[] Supported(AclResource type) => type switch
    {
        AclResource.Topic => [Read, Write, Create, Delete, Alter, Describe, DescribeConfigs, AlterConfigs],
        AclResource.Group => [Read, Delete, Describe, DescribeConfigs, AlterConfigs],
        AclResource.Cluster =>
            [Create, Alter, Describe, ClusterAction, DescribeConfigs, AlterConfigs, IdempotentWrite],
        AclResource.TransactionalId => [Write, Describe, TwoPhaseCommit],
        AclResource.User => [CreateTokens, DescribeTokens],
        _ => [Describe],
    };
}
