namespace Testbed.Client;

/// <summary>Selects ACLs. A null text and the value Any match every ACL.</summary>
public sealed record AclFilter
{
    public AclResource Resource { get; init; } = AclResource.Any;

    public string? Name { get; init; }

    public AclPattern Pattern { get; init; } = AclPattern.Any;

    public string? Principal { get; init; }

    public string? Host { get; init; }

    public AclOperation Operation { get; init; } = AclOperation.Any;

    public AclPermission Permission { get; init; } = AclPermission.Any;

    /// <summary>Returns the filter that matches only this ACL.</summary>
    public static AclFilter Exactly(Acl acl) => new()
    {
        Resource = acl.Resource,
        Name = acl.Name,
        Pattern = acl.Pattern,
        Principal = acl.Principal,
        Host = acl.Host,
        Operation = acl.Operation,
        Permission = acl.Permission,
    };
}
