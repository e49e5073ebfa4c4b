using System;
using System.Linq;
using Testbed.Client;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Controller;

/// <summary>
/// Handles AlterUserScramCredentials (KIP-554). Users succeed or fail independently, and a request may change
/// each user once. The stored keys verify a password without containing it.
/// </summary>
internal static class ScramAlteration
{
    private const int UsersMax = 10_000;

    private static AdminError TooMany { get; } =
        new(ErrorCode.PolicyViolation, $"one request may set at most {UsersMax} credentials; split it");

    public static AlterUserScramCredentialsResponse Respond(
        MetadataDraft draft, AlterUserScramCredentialsRequest request)
    {
        var response = new AlterUserScramCredentialsResponse();
        var deletions = request.Deletions.ToLookup(static entry => entry.Name);
        var upsertions = request.Upsertions.ToLookup(static entry => entry.Name);
        var names = request.Deletions.Select(static entry => entry.Name)
            .Concat(request.Upsertions.Select(static entry => entry.Name));
        foreach (var user in names.GroupBy(static name => name))
        {
            var error = upsertions.Count > UsersMax ? TooMany : user.Count() > 1
                ? new AdminError(
                    ErrorCode.DuplicateResource,
                    "A user credential cannot be altered twice in the same request")
                : deletions[user.Key].FirstOrDefault() is { } deletion
                    ? Delete(draft, new ScramUser(user.Key, deletion.Mechanism))
                    : Set(draft, upsertions[user.Key].Single());
            response.Results.Add(new AlterUserScramCredentialsResponseResult
            {
                User = user.Key,
                ErrorCode = error?.Code ?? ErrorCode.None,
                ErrorMessage = error?.Message,
            });
        }
        return response;
    }

    /// <summary>Returns the record that stores a credential.</summary>
    public static UserScramCredentialRecord RecordOf(
        ScramCredential credential, ReadOnlySpan<byte> salt, ReadOnlySpan<byte> saltedPassword) => new()
    {
        Name = credential.User,
        Mechanism = credential.Mechanism.Id,
        Salt = salt.ToArray(),
        StoredKey = credential.Mechanism.StoredKey(saltedPassword),
        ServerKey = credential.Mechanism.ServerKey(saltedPassword),
        Iterations = credential.Iterations,
    };

    private static AdminError? Delete(MetadataDraft draft, ScramUser user)
    {
        if (Problem(user) is { } problem)
        {
            return problem;
        }
        if (!draft.Image.Security.ScramCredentials.ContainsKey(user))
        {
            return new AdminError(
                ErrorCode.ResourceNotFound, "Attempt to delete a user credential that does not exist");
        }
        draft.Add(new RemoveUserScramCredentialRecord { Name = user.Name, Mechanism = user.Mechanism });
        RemoveTokensOf(draft, user);
        return null;
    }

    /// <summary>Otherwise a deleted user could go on with a delegation token.</summary>
    private static void RemoveTokensOf(MetadataDraft draft, ScramUser deleted)
    {
        var security = draft.Image.Security;
        var other =
            deleted.Mechanism == ScramMechanism.Sha256.Id ? ScramMechanism.Sha512 : ScramMechanism.Sha256;
        if (security.ScramCredentials.ContainsKey(deleted with { Mechanism = other.Id }))
        {
            return;
        }
        foreach (
            var token in security.DelegationTokens.Values.Where(it => it.Owner == $"User:{deleted.Name}"))
        {
            draft.Add(new RemoveDelegationTokenRecord { TokenId = token.TokenId });
        }
    }

    private static AdminError? Set(
        MetadataDraft draft, AlterUserScramCredentialsRequestScramCredentialUpsertion entry)
    {
        if (MetadataVersions.Lack(draft.Image, MetadataVersions.WithScram, "SCRAM") is { } lack)
        {
            return new AdminError(ErrorCode.UnsupportedVersion, lack);
        }
        if (Problem(new ScramUser(entry.Name, entry.Mechanism)) is { } problem)
        {
            return problem;
        }
        if (entry.Iterations is < ScramMechanism.IterationsMin or > ScramMechanism.IterationsMax)
        {
            return new AdminError(
                ErrorCode.UnacceptableCredential,
                entry.Iterations < ScramMechanism.IterationsMin
                    ? "Too few iterations"
                    : "Too many iterations");
        }
        if (entry.Salt.IsEmpty || entry.SaltedPassword.IsEmpty)
        {
            return new AdminError(
                ErrorCode.UnacceptableCredential, "salt and salted password must not be empty");
        }
        var credential =
            new ScramCredential(entry.Name, ScramMechanism.Find(entry.Mechanism)!, entry.Iterations);
        draft.Add(RecordOf(credential, entry.Salt.Span, entry.SaltedPassword.Span));
        return null;
    }

    private static AdminError? Problem(ScramUser user)
    {
        if (user.Name.Length == 0)
        {
            return new AdminError(ErrorCode.UnacceptableCredential, "Username must not be empty");
        }
        return ScramMechanism.Find(user.Mechanism) is not null
            ? null
            : new AdminError(ErrorCode.UnsupportedSaslMechanism, "Unknown SCRAM mechanism");
    }
}
