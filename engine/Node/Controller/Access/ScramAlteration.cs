using System.Linq;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Controller;

/// <summary>
/// Handles AlterUserScramCredentials (KIP-554). Users succeed or fail independently, and a request may change
/// each user once. The stored keys verify a password without containing it.
/// </summary>
public static class ScramAlteration
{
    private const int IterationsMin = 4096;
    private const int IterationsMax = 16384;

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
        if (entry.Iterations is < IterationsMin or > IterationsMax)
        {
            return new AdminError(
                ErrorCode.UnacceptableCredential,
                entry.Iterations < IterationsMin ? "Too few iterations" : "Too many iterations");
        }
        if (entry.Salt.IsEmpty || entry.SaltedPassword.IsEmpty)
        {
            return new AdminError(
                ErrorCode.UnacceptableCredential, "salt and salted password must not be empty");
        }
        draft.Add(new UserScramCredentialRecord
        {
            Name = entry.Name,
            Mechanism = entry.Mechanism,
            Salt = entry.Salt.ToArray(),
            StoredKey = ScramKeys.Stored(entry.Mechanism, entry.SaltedPassword.Span),
            ServerKey = ScramKeys.Server(entry.Mechanism, entry.SaltedPassword.Span),
            Iterations = entry.Iterations,
        });
        return null;
    }

    private static AdminError? Problem(ScramUser user)
    {
        if (user.Name.Length == 0)
        {
            return new AdminError(ErrorCode.UnacceptableCredential, "Username must not be empty");
        }
        return ScramKeys.IsKnown(user.Mechanism)
            ? null
            : new AdminError(ErrorCode.UnsupportedSaslMechanism, "Unknown SCRAM mechanism");
    }
}
