using System;
using System.Collections.Immutable;
using Testbed.Foundation;
using Testbed.Wire.Messages;

namespace Testbed.Node.Controller;

/// <summary>
/// The ACL and credential records in the metadata image. The record objects must not be modified.
/// </summary>
public sealed record SecurityImage
{
    /// <summary>Access control entries by their id.</summary>
    public ImmutableSortedDictionary<Uuid, AccessControlEntryRecord> AccessControlEntries { get; init; } =
        ImmutableSortedDictionary<Uuid, AccessControlEntryRecord>.Empty;

    /// <summary>SCRAM credentials (RFC 5802), which contain derived keys but no passwords.</summary>
    public ImmutableSortedDictionary<ScramUser, UserScramCredentialRecord> ScramCredentials { get; init; } =
        ImmutableSortedDictionary<ScramUser, UserScramCredentialRecord>.Empty;

    /// <summary>Delegation tokens (KIP-48) by their id.</summary>
    public ImmutableSortedDictionary<string, DelegationTokenRecord> DelegationTokens { get; init; } =
        ImmutableSortedDictionary.Create<string, DelegationTokenRecord>(StringComparer.Ordinal);
}

/// <summary>The key of a SCRAM credential: the user name and Kafka's mechanism id.</summary>
public readonly record struct ScramUser(string Name, sbyte Mechanism) : IComparable<ScramUser>
{
    public int CompareTo(ScramUser other) =>
        Name == other.Name
            ? Mechanism.CompareTo(other.Mechanism)
            : string.CompareOrdinal(Name, other.Name);

    public static bool operator <(ScramUser left, ScramUser right) => left.CompareTo(right) < 0;
    public static bool operator >(ScramUser left, ScramUser right) => left.CompareTo(right) > 0;
    public static bool operator <=(ScramUser left, ScramUser right) => left.CompareTo(right) <= 0;
    public static bool operator >=(ScramUser left, ScramUser right) => left.CompareTo(right) >= 0;
}
