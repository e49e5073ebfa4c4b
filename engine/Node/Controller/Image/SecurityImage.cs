using System;
using System.Collections.Immutable;
using Testbed.Foundation;
using Testbed.Wire.Messages;

namespace Testbed.Node.Controller;

/// <summary>
/// The ACL and credential records in the metadata image. The controller only stores them and does not enforce
/// them. The record objects must not be modified.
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
