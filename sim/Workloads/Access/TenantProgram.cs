using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim.Oracles;
using Testbed.Sim.Plans;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Workloads;

/// <summary>
/// The workload of a restricted user. It opens one connection after another, mostly to the leader of its
/// topic. Most connections are a <see cref="TenantSession"/>. The others send a request without a login.
/// </summary>
internal sealed class TenantProgram(
    ClientContext client, TenantPlan plan, Plan whole, AccessOracles oracles)
{
    private const int TimeoutMs = 2_000;
    private const long ExpiryWaitMsMax = 2_000;

    private readonly Prng _random = client.Shard.Random("workload");

    // Credentials are kept, because they remember their salted password.
    private readonly SortedDictionary<int, SaslCredentials> _credentials = [];

    private int NewestGeneration => SimUsers.ScramOf(plan.Mechanism) is null
        ? 0
        : client.Expected.PasswordGenerations.GetValueOrDefault(plan.User);

    public async EngineTask Run()
    {
        await client.Topics.Create(client.Expected.Topic(plan.Topic).Plan);
        while (client.Expected.IsWorkTime)
        {
            await client.Shard.Delay(_random.Between(1, plan.PauseMsMax));
            var call = new TenantCall(plan, ChooseBroker(), client.Expected.Now);
            await (_random.Below(18) switch
            {
                < 3 => Intrude(call),
                3 => ChangeUser(call),
                _ => Work(call),
            });
            if (plan.UsesTokens && _random.Chance(1, 4))
            {
                await UseToken(new TokenAdmin(client.Cluster));
            }
        }
    }

    private NodeId ChooseBroker()
    {
        var brokers = whole.Nodes.Where(static node => node.IsBroker).ToList();
        var partitions = client.Expected.Oracles.NewestMetadata.Topic(plan.Topic)?.Partitions;
        var leader = partitions is [var first, ..]
            ? brokers.Find(node => node.Id == first.Leader.Value)
            : null;
        var isAny = leader is null || _random.Chance(1, 4);
        return new NodeId((isAny ? brokers[_random.Below(brokers.Count)] : leader!).Id);
    }

    /// <summary>Logs in with the newest password, the previous one, or one that was never valid.</summary>
    private async EngineTask Work(TenantCall call)
    {
        var generation = _random.Below(8) switch
        {
            0 => -1,
            1 => Math.Max(0, NewestGeneration - 1),
            _ => NewestGeneration,
        };
        var connection = Connect(call, new ConnectionSecurity { Sasl = Credentials(generation) });
        await new TenantSession(client, call, connection, whole.Security!, oracles).Run(generation);
        connection.Close();
    }

    private async EngineTask UseToken(TokenAdmin tokens)
    {
        var lifetimeMs = _random.Chance(1, 2) ? -1 : _random.Between(1, 300);
        if (await tokens.Create(SimUsers.Principal(plan.User), [SimUsers.Admin], lifetimeMs, TimeoutMs)
            is not { IsOk: true, Value: var token })
        {
            return;
        }
        var credentials = SaslCredentials.DelegationToken(ScramMechanism.Sha256, token.Id, token.Hmac);
        await tokens.Renew(token.Hmac, -1, TimeoutMs);
        await TryToken(credentials);
        await tokens.Expire(token.Hmac, _random.Chance(1, 2) ? -1 : 0, TimeoutMs);
        await client.Shard.Delay(_random.Below(20));
        await TryToken(credentials);
    }

    private async EngineTask TryToken(SaslCredentials token)
    {
        var call = new TenantCall(plan, ChooseBroker(), client.Expected.Now);
        var connection = Connect(call, new ConnectionSecurity { Sasl = token });
        var isServed = await IsServed(connection);
        if (isServed || connection.LoginProblem is not null)
        {
            client.Shard.Trace.Mark(isServed ? "client.token-accepted" : "client.token-refused");
            oracles.Logins.OnTokenLogin(call, token.User, isServed);
        }
        var creation = new CreateDelegationTokenRequest();
        if (isServed
            && await connection.Send<CreateDelegationTokenResponse>(creation, new RequestOptions(TimeoutMs))
            is { Response.ErrorCode: ErrorCode.None })
        {
            oracles.Logins.OnServed(call, "for a new token, although it logged in with a token");
        }
        connection.Close();
    }

    private static async EngineTask<bool> IsServed(BrokerConnection connection) =>
        (await connection.Send<MetadataResponse>(
            new MetadataRequest { Topics = [] }, new RequestOptions(TimeoutMs))).HasResponse;

    /// <summary>Sends a request before a login, in the middle of one, or after the session's end.</summary>
    private async EngineTask Intrude(TenantCall call)
    {
        var connection = Connect(call, ConnectionSecurity.Plaintext);
        var login = new SaslLogin(client.Shard, Credentials(NewestGeneration));
        var reauthMs = whole.Security!.ReauthMs;
        var outlasts = reauthMs is > 0 and <= ExpiryWaitMsMax && _random.Chance(1, 2);
        if (login.NeedsTicket && !await login.FetchTicket(connection.Address.Host))
        {
            return;
        }
        var next = login.Begin();
        for (var steps = outlasts ? int.MaxValue : _random.Below(3); steps > 0 && next is not null; steps--)
        {
            next = await Step(connection, next) is { } response ? login.OnResponse(response) : null;
        }
        if (outlasts)
        {
            await client.Shard.Delay(reauthMs + reauthMs / 100 + 1);    // the clocks may drift apart
        }
        if (outlasts || next is not null)
        {
            if (await IsServed(connection))
            {
                oracles.Logins.OnServed(call, outlasts ? "after its session expired" : "before its login");
            }
            client.Shard.Trace.Mark(outlasts ? "client.session-outlasted" : "client.login-skipped");
        }
        connection.Close();
    }

    /// <summary>Logs in, and then again as another user with the right password (KIP-368).</summary>
    private async EngineTask ChangeUser(TenantCall call)
    {
        var connectCount = 0;    // on a new connection, the second login is a first one
        var connection = Connect(call, ConnectionSecurity.Plaintext, (_, _) => connectCount++);
        if (await LogIn(connection, Credentials(NewestGeneration))
            && await LogIn(connection, SimUsers.Credentials(plan.Mechanism, SimUsers.App))
            && await IsServed(connection) && connectCount == 1)
        {
            oracles.Logins.OnServed(call, "after it had changed its user");
        }
        connection.Close();
    }

    private async EngineTask<bool> LogIn(BrokerConnection connection, SaslCredentials credentials)
    {
        var login = new SaslLogin(client.Shard, credentials);
        if (login.NeedsTicket && !await login.FetchTicket(connection.Address.Host))
        {
            return false;
        }
        for (var next = login.Begin(); next is not null;)
        {
            if (await Step(connection, next) is not { } response)
            {
                return false;
            }
            next = login.OnResponse(response);
        }
        return login.Problem is null;
    }

    private static async EngineTask<IResponse?> Step(BrokerConnection connection, IRequest request)
    {
        var terms = new RequestOptions(TimeoutMs, SaslLogin.Version, SaslLogin.Version);
        return request is SaslHandshakeRequest
            ? (await connection.Send<SaslHandshakeResponse>(request, terms)).Response
            : (await connection.Send<SaslAuthenticateResponse>(request, terms)).Response;
    }

    private BrokerConnection Connect(
        TenantCall call, ConnectionSecurity security, Action<NetworkAddress, bool>? onConnect = null) => new(
        client.Shard,
        new NetworkAddress(SimNode.HostOf(call.Broker), NodeProperties.Port),
        new ConnectionOptions { ClientId = plan.ClientId, Security = security, OnConnect = onConnect });

    private SaslCredentials Credentials(int generation)
    {
        _credentials.TryAdd(generation, SimUsers.Credentials(plan.Mechanism, plan.User, generation));
        return _credentials[generation];
    }
}
