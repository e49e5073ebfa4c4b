using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>Lists, sets and deletes SCRAM credentials (KIP-554). Timeouts are in milliseconds.</summary>
public sealed class UserAdmin(ClusterClient cluster)
{
    private const int SaltBytes = 24;

    /// <summary>Lists the credentials of one user, or of all users if the name is null.</summary>
    public async EngineTask<AdminResult<IReadOnlyList<ScramCredential>>> Describe(
        string? user, long timeoutMs)
    {
        var request = new DescribeUserScramCredentialsRequest
        {
            Users = user is null ? null : [new() { Name = user }],
        };
        var outcome = await cluster.SendToAny<DescribeUserScramCredentialsResponse>(
            request, new RequestOptions(timeoutMs), isRepeatable: true);
        if (!outcome.TryResponse(out var response))
        {
            return AdminResult<IReadOnlyList<ScramCredential>>.NoResponse(outcome);
        }
        var found = response.Results.SelectMany(static one => one.CredentialInfos
            .Where(static info => ScramMechanism.Find(info.Mechanism) is not null)
            .Select(info =>
                new ScramCredential(one.User, ScramMechanism.Find(info.Mechanism)!, info.Iterations)));
        return AdminResult<IReadOnlyList<ScramCredential>>.Of(
            [(response.ErrorCode, response.ErrorMessage)], [.. found]);
    }

    /// <summary>Creates or replaces a credential. Only a salted hash of the password is sent.</summary>
    public EngineTask<AdminResult<string>> Set(ScramCredential credential, string password, long timeoutMs)
    {
        var salt = new byte[SaltBytes];
        cluster.Shard.FillSecret(salt);
        var upsertion = new AlterUserScramCredentialsRequestScramCredentialUpsertion
        {
            Name = credential.User,
            Mechanism = credential.Mechanism.Id,
            Iterations = credential.Iterations,
            Salt = salt,
            SaltedPassword =
                credential.Mechanism.Salt(password, salt, cluster.Shard.KeyRounds(credential.Iterations)),
        };
        return Alter(credential.User, new() { Upsertions = [upsertion] }, timeoutMs);
    }

    public EngineTask<AdminResult<string>> Delete(string user, ScramMechanism mechanism, long timeoutMs) =>
        Alter(user, new() { Deletions = [new() { Name = user, Mechanism = mechanism.Id }] }, timeoutMs);

    private async EngineTask<AdminResult<string>> Alter(
        string user, AlterUserScramCredentialsRequest request, long timeoutMs)
    {
        var outcome = await cluster.SendToAny<AlterUserScramCredentialsResponse>(
            request, new RequestOptions(timeoutMs), isRepeatable: false);
        return outcome.TryResponse(out var response)
            ? AdminResult<string>.Of(
                response.Results.Select(static it => (it.ErrorCode, it.ErrorMessage)), user)
            : AdminResult<string>.NoResponse(outcome);
    }
}

/// <summary>The public part of a SCRAM credential. Kafka accepts 4,096 to 16,384 iterations.</summary>
public sealed record ScramCredential(
    string User, ScramMechanism Mechanism, int Iterations = ScramMechanism.IterationsMin);
