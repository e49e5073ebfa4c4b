using System;
using System.Collections.Generic;
using System.Text;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Wire.Messages;

namespace Testbed.Node.Serving;

/// <summary>Finds the SCRAM credentials of users and of delegation tokens.</summary>
internal sealed class ScramUsers(IShard shard, NodeSecurity security)
{
    private const int DerivedMax = 10_000;

    // Deriving a credential takes milliseconds, and an unauthenticated peer can ask for it.
    private readonly Dictionary<ScramUser, UserScramCredentialRecord> _derived = [];

    /// <summary>True on a node with an empty disk, until it has copied the metadata log.</summary>
    public bool AreUnknown => !security.IsCaughtUp && security.Users.ScramCredentials.Count == 0;

    public UserScramCredentialRecord? Find(string user, ScramMechanism scram) =>
        security.Users.ScramCredentials.Find(new ScramUser(user, scram.Id));

    public Func<bool>? WatchDeletion(string user, ScramMechanism scram) =>
        security.Deletions.Watch(new ScramUser(user, scram.Id));

    /// <summary>Returns null if the token is unknown or has expired.</summary>
    public DelegationTokenRecord? Token(string id) =>
        security.Tokens.IsEnabled && security.Users.DelegationTokens.Find(id) is { } token
            && security.Tokens.IsValid(token) ? token : null;

    /// <summary>The password is the token's HMAC in base64. The random id serves as the salt.</summary>
    public UserScramCredentialRecord CredentialOf(DelegationTokenRecord token, ScramMechanism scram)
    {
        var key = new ScramUser(token.TokenId, scram.Id);
        if (!_derived.TryGetValue(key, out var derived))
        {
            if (_derived.Count >= DerivedMax)
            {
                _derived.Clear();
            }
            var credential = new ScramCredential($"a token of {token.Owner}", scram);
            var salt = Encoding.UTF8.GetBytes(token.TokenId);
            var password = Convert.ToBase64String(security.Tokens.HmacOf(token));
            var salted = scram.Salt(password, salt, shard.KeyRounds(credential.Iterations));
            _derived[key] = derived = ScramAlteration.RecordOf(credential, salt, salted);
        }
        return derived;
    }
}
