using System.Linq;
using Testbed.Client;
using Testbed.Node.Controller;
using Testbed.Sim.Plans;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Strict;

/// <summary>The model of AlterUserScramCredentials. A request may change each user once (KIP-554).</summary>
internal static class CredentialDecisions
{
    private const short FirstVersionWithScram = 11;

    public static void Judge(JudgedStep step)
    {
        if (step.Request is not AlterUserScramCredentialsRequest request
            || step.Response is not AlterUserScramCredentialsResponse response)
        {
            return;
        }
        var expected = step.Before.Security.ScramCredentials;
        var names = request.Deletions.Select(static it => it.Name)
            .Concat(request.Upsertions.Select(static it => it.Name)).ToList();
        step.RequireSame("the response", names.Distinct(), response.Results.Select(static it => it.User));
        foreach (var result in response.Results)
        {
            var deletion = request.Deletions.Find(it => it.Name == result.User);
            var upsertion = request.Upsertions.Find(it => it.Name == result.User);
            var user = new ScramUser(result.User, deletion?.Mechanism ?? upsertion?.Mechanism ?? 0);
            var isWeak = upsertion is { Iterations: < 4_096 or > 16_384 } or { Salt.IsEmpty: true }
                or { SaltedPassword.IsEmpty: true };
            var isEarly = step.Before.FeatureLevel(Features.MetadataVersion) < FirstVersionWithScram;
            if (step.Expect(
                result.ErrorCode,
                (names.Count(it => it == user.Name) > 1, ErrorCode.DuplicateResource),
                (upsertion is not null && isEarly, ErrorCode.UnsupportedVersion),
                (user.Name.Length == 0 || isWeak, ErrorCode.UnacceptableCredential),
                (user.Mechanism is not (1 or 2), ErrorCode.UnsupportedSaslMechanism),
                (deletion is not null && !expected.ContainsKey(user), ErrorCode.ResourceNotFound)))
            {
                expected = upsertion is null
                    ? expected.Remove(user)
                    : expected.SetItem(user, Stored(upsertion));
            }
        }
        step.RequireSame(
            "the metadata",
            expected.Values.Select(ImageText.Of),
            step.After.Security.ScramCredentials.Values.Select(ImageText.Of));
        var deleted = step.Before.Security.ScramCredentials.Keys.Select(static it => it.Name)
            .Except(expected.Keys.Select(static it => it.Name))
            .Select(SimUsers.Principal)
            .ToList();
        step.RequireSame(
            "the tokens",
            step.Before.Security.DelegationTokens.Where(it => !deleted.Contains(it.Value.Owner))
                .Select(static it => it.Key),
            step.After.Security.DelegationTokens.Keys);
    }

    private static UserScramCredentialRecord Stored(
        AlterUserScramCredentialsRequestScramCredentialUpsertion it)
    {
        var scram = it.Mechanism == 1 ? ScramMechanism.Sha256 : ScramMechanism.Sha512;
        return new()
        {
            Name = it.Name,
            Mechanism = it.Mechanism,
            Iterations = it.Iterations,
            Salt = it.Salt,
            StoredKey = scram.StoredKey(it.SaltedPassword.Span),
            ServerKey = scram.ServerKey(it.SaltedPassword.Span),
        };
    }
}
