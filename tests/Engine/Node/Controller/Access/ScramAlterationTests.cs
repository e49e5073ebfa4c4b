using System;
using System.Linq;
using Testbed.Node.Controller;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

public sealed class ScramAlterationTests
{
    private const sbyte Sha256 = 1;

    private readonly ControllerBench _bench = new();

    /// <summary>The user of RFC 7677, whose password is pencil.</summary>
    [Fact]
    public void What_is_kept_are_the_keys_of_the_password()
    {
        Assert.Equal([ErrorCode.None], Alter(Upsertion("user", 4096)));

        var kept = _bench.Image.Security.ScramCredentials[new ScramUser("user", Sha256)];
        var stored = Convert.ToBase64String(kept.StoredKey.Span);
        var server = Convert.ToBase64String(kept.ServerKey.Span);
        Assert.Equal("WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=", stored);
        Assert.Equal("wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=", server);
    }

    [Fact]
    public void Users_are_changed_by_themselves_and_once_a_request() => Assert.Equal(
        [ErrorCode.DuplicateResource, ErrorCode.UnacceptableCredential, ErrorCode.None],
        Alter(Upsertion("a", 4096), Upsertion("b", 5), Upsertion("a", 4096), Upsertion("c", 4096)));

    [Fact]
    public void A_credential_can_be_deleted_while_it_is_there()
    {
        Alter(Upsertion("user", 4096));

        Assert.Equal(ErrorCode.None, Delete("user"));
        Assert.Equal(ErrorCode.ResourceNotFound, Delete("user"));
    }

    private ErrorCode[] Alter(params AlterUserScramCredentialsRequestScramCredentialUpsertion[] wishes) =>
    [
        .. _bench.Decide(draft => ScramAlteration.Respond(
            draft, new AlterUserScramCredentialsRequest { Upsertions = [.. wishes] }))
            .Results.Select(static result => result.ErrorCode),
    ];

    private ErrorCode Delete(string user) => _bench.Decide(draft => ScramAlteration.Respond(
        draft,
        new AlterUserScramCredentialsRequest
        {
            Deletions =
            [
                new AlterUserScramCredentialsRequestScramCredentialDeletion
                {
                    Name = user,
                    Mechanism = Sha256,
                },
            ],
        })).Results[0].ErrorCode;

    private static AlterUserScramCredentialsRequestScramCredentialUpsertion Upsertion(
        string user, int iterations) => new()
    {
        Name = user,
        Mechanism = Sha256,
        Iterations = iterations,
        Salt = Convert.FromBase64String("W22ZaJ0SNY7soEsUEjb6gQ=="),
        SaltedPassword = Convert.FromHexString(
            "C4A49510323AB4F952CAC1FA99441939E78EA74D6BE81DDF7096E87513DC615D"),
    };
}
