namespace Testbed.Client;

/// <summary>An access control entry: allows or denies a principal one operation on some resources.</summary>
/// <param name="Resource">The type of the resources.</param>
/// <param name="Name">
/// A name, a prefix, or * for all. The cluster's name is <see cref="ClusterName"/>.
/// </param>
/// <param name="Principal">A principal such as User:alice, or User:* for all users.</param>
/// <param name="Operation">The operation.</param>
public sealed record Acl(AclResource Resource, string Name, string Principal, AclOperation Operation)
{
    public const string ClusterName = "kafka-cluster";
    public const string Wildcard = "*";

    public AclPattern Pattern { get; init; } = AclPattern.Literal;

    /// <summary>The client's IP address, or * for all.</summary>
    public string Host { get; init; } = Wildcard;

    public AclPermission Permission { get; init; } = AclPermission.Allow;
}

/// <summary>The types of resource, with Kafka's numbers.</summary>
public enum AclResource : sbyte
{
    Unknown,
    Any,
    Topic,
    Group,
    Cluster,
    TransactionalId,
    DelegationToken,
    User,
}

/// <summary>How the name of an ACL or a filter is compared (KIP-290), with Kafka's numbers.</summary>
public enum AclPattern : sbyte
{
    Unknown,
    Any,

    /// <summary>In a filter: all ACLs that apply to the name, including wildcards and prefixes.</summary>
    Match,
    Literal,
    Prefixed,
}

/// <summary>The operations on a resource, with Kafka's numbers.</summary>
public enum AclOperation : sbyte
{
    Unknown,
    Any,
    All,
    Read,
    Write,
    Create,
    Delete,
    Alter,
    Describe,
    ClusterAction,
    DescribeConfigs,
    AlterConfigs,
    IdempotentWrite,
    CreateTokens,
    DescribeTokens,
    TwoPhaseCommit,
}

/// <summary>Whether an ACL allows or denies, with Kafka's numbers.</summary>
public enum AclPermission : sbyte
{
    Unknown,
    Any,
    Deny,
    Allow,
}
