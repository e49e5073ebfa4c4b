using System;
using Testbed.Client;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node.Security;

/// <summary>Tests the life of a delegation token, and logins with it.</summary>
public sealed class DelegationTokenTests
{
    private const ErrorCode Refused = ErrorCode.SaslAuthenticationFailed;

    private readonly SecuredNode _node = new(
        "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512",
        "delegation.token.expiry.time.ms=10000",
        "delegation.token.max.lifetime.ms=15000",
        SecuredNode.OtherUser);

    private readonly CreateDelegationTokenResponse _token;

    public DelegationTokenTests() =>
        _token = _node.Ask<CreateDelegationTokenResponse>("> CreateDelegationToken 3 {}");

    [Fact]
    public void A_token_logs_in_as_its_owner_but_cannot_get_further_tokens()
    {
        new PermissionProbe(_node).Prepare([new(AclResource.Topic, "t", "User:guest", AclOperation.Read)]);

        Assert.Single(Send<MetadataResponse>(new MetadataRequest { Topics = null }).Response!.Topics);
        Assert.Equal(
            ErrorCode.DelegationTokenRequestNotAllowed,
            Send<CreateDelegationTokenResponse>(new CreateDelegationTokenRequest()).Response!.ErrorCode);
        Assert.Equal(Refused, Send<MetadataResponse>(new MetadataRequest(), hmac: "AAAA").Error);
    }

    [Fact]
    public void A_token_survives_a_restart_and_is_renewed_up_to_its_lifetime()
    {
        _node.Bench.Restart();
        _node.Bench.RunForMs(8_000);
        var renewed = _node.Bench.Ask<RenewDelegationTokenResponse>(
            _node.LogIn(), new RenewDelegationTokenRequest { Hmac = _token.Hmac }, 2);

        Assert.Equal(_token.IssueTimestampMs + 15_000, renewed.ExpiryTimestampMs);
        _node.Bench.RunForMs(4_000);
        Assert.Equal(ErrorCode.None, LogIn());
        _node.Bench.RunForMs(4_000);
        Assert.Equal(Refused, LogIn());
    }

    [Fact]
    public void Only_its_holders_see_a_token_and_end_it()
    {
        var (bench, owner, other) = (_node.Bench, _node.LogIn(), _node.Bench.Connect(SecuredNode.GuestPort));
        _node.LogIn(other, "\0other\0x");
        var describe = new DescribeDelegationTokenRequest { Owners = null };
        var end = new ExpireDelegationTokenRequest { Hmac = _token.Hmac, ExpiryTimePeriodMs = -1 };

        Assert.Empty(bench.Ask<DescribeDelegationTokenResponse>(other, describe, 3).Tokens);
        Assert.Equal(
            ErrorCode.DelegationTokenOwnerMismatch,
            bench.Ask<ExpireDelegationTokenResponse>(other, end, 2).ErrorCode);
        Assert.Single(bench.Ask<DescribeDelegationTokenResponse>(owner, describe, 3).Tokens);
        bench.Ask<ExpireDelegationTokenResponse>(owner, end, 2);
        Assert.Equal(Refused, LogIn());
    }

    [Fact]
    public void A_deleted_user_loses_its_connections_and_tokens()
    {
        var (bench, admin) = (_node.Bench, _node.Bench.Connect());
        var credential = new AlterUserScramCredentialsRequestScramCredentialUpsertion
        {
            Name = "guest", Mechanism = 2, Iterations = 4096, Salt = new byte[16],
            SaltedPassword = new byte[64],
        };
        bench.Ask<AlterUserScramCredentialsResponse>(
            admin, new AlterUserScramCredentialsRequest { Upsertions = [credential] }, 0);
        var sasl = SaslCredentials.DelegationToken(
            ScramMechanism.Sha512, _token.TokenId, Convert.ToBase64String(_token.Hmac.Span));
        var open = new BrokerConnection(
            bench.ClientShard, new("n1", SecuredNode.GuestPort), new() { Security = new() { Sasl = sasl } });
        Assert.True(IsServed());

        bench.Ask<AlterUserScramCredentialsResponse>(
            admin, new AlterUserScramCredentialsRequest { Deletions =
                [new() { Name = "guest", Mechanism = 2 }] }, 0);
        bench.RunForMs(100);

        Assert.False(IsServed());
        Assert.Equal(Refused, LogIn());

        bool IsServed()
        {
            var sent = open.Send<MetadataResponse>(new MetadataRequest(), new RequestOptions(5_000));
            bench.Until(() => sent.IsCompleted);
            return sent.GetAwaiter().GetResult().HasResponse;
        }
    }

    private ErrorCode LogIn() => Send<MetadataResponse>(new MetadataRequest()).Error;

    private RequestOutcome<TResponse> Send<TResponse>(IRequest request, string? hmac = null)
        where TResponse : class, IResponse<TResponse>
    {
        var credentials = SaslCredentials.DelegationToken(
            ScramMechanism.Sha512, _token.TokenId, hmac ?? Convert.ToBase64String(_token.Hmac.Span));
        var options = new ConnectionOptions { Security = new() { Sasl = credentials } };
        var sent = new BrokerConnection(_node.Bench.ClientShard, new("n1", SecuredNode.GuestPort), options)
            .Send<TResponse>(request, new RequestOptions(5_000));
        _node.Bench.Until(() => sent.IsCompleted);
        return sent.GetAwaiter().GetResult();
    }
}
