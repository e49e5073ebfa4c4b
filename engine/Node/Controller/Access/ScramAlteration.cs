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
public static class ScramAlteration
{
    public static AlterUserScramCredentialsResponse Respond(
        MetadataDraft draft, AlterUserScramCredentialsRequest request)
    {
        var response = new AlterUserScramCredentialsResponse();
        var names = request.Deletions.Select(static entry => entry.Name)
            .Concat(request.Upsertions.Select(static entry => entry.Name));
        foreach (var user in names.GroupBy(static name => name))
        {
            var error = user.Count() > 1
                ? new AdminError(
                    ErrorCode.DuplicateResource,
                    "A user credential cannot be altered twice in the same request")
                : Alter(draft, request, user.Key);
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

    private static AdminError? Alter(
        MetadataDraft draft, AlterUserScramCredentialsRequest request, string user)
    {
        var deletion = request.Deletions.Find(entry => entry.Name == user);
        return deletion is not null
            ? Delete(draft, new ScramUser(user, deletion.Mechanism))
            : Set(draft, request.Upsertions.Find(entry => entry.Name == user)!);
    }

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
        return null;
    }

    private static AdminError? Set(
        MetadataDraft draft, AlterUserScramCredentialsRequestScramCredentialUpsertion entry)
    {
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
