namespace Testbed.Client;

/// <summary>One component of a quota entity (KIP-546).</summary>
/// <param name="Type">The entity type: user, client-id or ip.</param>
/// <param name="Name">
/// The entity name, or null for the default, which applies to entities without quotas of their own.
/// </param>
public readonly record struct QuotaPart(string Type, string? Name)
{
    /// <summary>Matches any name in a describe request. <see cref="Name"/> is then null.</summary>
    public bool IsAny { get; init; }
}
