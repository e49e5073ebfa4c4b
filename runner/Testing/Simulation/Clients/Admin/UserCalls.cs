using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Threading.Tasks;
using Confluent.Kafka.Admin;
using Testbed.Wire.Messages;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>The calls of a simulated admin client about SCRAM credentials.</summary>
internal static class UserCalls
{
    private const int SaltBytes = 64;

    public static Task<DescribeUserScramCredentialsResult> DescribeUsers(
        this AdminCalls calls, IEnumerable<string> users, DescribeUserScramCredentialsOptions options)
    {
        calls.Link.Enter();
        var names = users.ToList();
        if (names.Exists(string.IsNullOrEmpty))
        {
            throw new ArgumentException("Each user needs a name.", nameof(users));
        }
        var deadline = calls.Enter(options.RequestTimeout);
        if (names.HasDuplicates())
        {
            return AdminCalls.Invalid<DescribeUserScramCredentialsResult>("Name each user once.");
        }
        var request = new DescribeUserScramCredentialsRequest { Users = [] };
        names.ForEach(name => request.Users.Add(new() { Name = name }));
        return calls.Ask(request, deadline, static (DescribeUserScramCredentialsResponse response) =>
        {
            response.ErrorCode.ThrowIfFailed(response.ErrorMessage);
            var found = response.Results.Select(static user => new UserScramCredentialsDescription
            {
                User = user.User,
                Error = user.ErrorCode.OfBroker(user.ErrorMessage),
                ScramCredentialInfos = user.CredentialInfos.ConvertAll(static one => new ScramCredentialInfo
                {
                    Mechanism = (ScramMechanism)one.Mechanism, Iterations = one.Iterations,
                }),
            });
            return new DescribeUserScramCredentialsResult
            {
                UserScramCredentialsDescriptions = found.OrThrow(static one => one.Error, static all =>
                    new DescribeUserScramCredentialsException(
                        new() { UserScramCredentialsDescriptions = all })),
            };
        });
    }

    public static Task AlterUsers(
        this AdminCalls calls,
        IEnumerable<UserScramCredentialAlteration> alterations,
        AlterUserScramCredentialsOptions options)
    {
        calls.Link.Enter();
        var (all, deadline) = (alterations.ToList(), calls.Enter(options.RequestTimeout));
        var request = new AlterUserScramCredentialsRequest();
        if (all.Count == 0 || all.ConvertAll(one => TryAdd(calls.Link, request, one)).Contains(false))
        {
            return AdminCalls.Invalid<bool>(
                "Name one or more users with a mechanism. A new credential needs a password and iterations.");
        }
        return calls.Ask(request, deadline, static (AlterUserScramCredentialsResponse reply) => reply.Results
            .Select(static one => new AlterUserScramCredentialsReport
            {
                User = one.User, Error = one.ErrorCode.OfBroker(one.ErrorMessage),
            })
            .OrThrow(
                static one => one.Error, static reports => new AlterUserScramCredentialsException(reports)));
    }

    private static bool TryAdd(
        ClientLink link, AlterUserScramCredentialsRequest request, UserScramCredentialAlteration alteration)
    {
        if (alteration is UserScramCredentialDeletion deletion)
        {
            request.Deletions.Add(new() { Name = deletion.User, Mechanism = (sbyte)deletion.Mechanism });
            return deletion is { User.Length: > 0, Mechanism: not ScramMechanism.Unknown };
        }
        var given = alteration as UserScramCredentialUpsertion
            ?? throw new ArgumentException("Pass only deletions and upsertions.", nameof(alteration));
        if (given is not { User.Length: > 0, Password.Length: > 0 }
            || given.ScramCredentialInfo is not { Iterations: > 0 } info
            || Client.ScramMechanism.Find((sbyte)info.Mechanism) is not { } mechanism)
        {
            return false;
        }
        var salt = new byte[SaltBytes];
        link.Shard.FillSecret(salt);
        salt = given.Salt is [_, ..] ? [.. given.Salt] : salt;
        request.Upsertions.Add(new()
        {
            Name = given.User,
            Mechanism = mechanism.Id,
            Iterations = info.Iterations,
            Salt = salt,
            SaltedPassword = mechanism.Salt(
                Encoding.UTF8.GetString(given.Password), salt, link.Shard.KeyRounds(info.Iterations)),
        });
        return true;
    }
}
