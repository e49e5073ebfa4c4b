using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Controller;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks promise A1: a broker accepts exactly the passwords that match a credential it has, and serves no
/// request outside a session, or of a deleted user.
/// </summary>
internal sealed class LoginsAreChecked(World world, Plan plan, AccessVersions versions) : IOracle
{
    public const string PromiseId = "A1";

    private const long LoginMsMax = 10_000;
    private const double ClockError = 1.002;    // twice the largest drift of a clock

    // By salt and password, because deriving a key takes milliseconds.
    private readonly SortedDictionary<string, byte[]> _storedKeys = new(StringComparer.Ordinal);

    AppendEvents IOracle.Reads => AppendEvents.None;

    /// <summary>The passwords of super users never change, so brokers must always accept them.</summary>
    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        if (happened is LoginFailed { IsTemporary: true } lost && !world.Kdc.TryTakeOutage(node))
        {
            Fail(node, $"a login at {lost.Server} has failed although the KDC has answered: {lost.Problem}");
        }
        if (happened is LoginFailed { Server.Port: NodeProperties.Port, IsTemporary: false } failed
            && !world.Damage.IsInMetadata && !IsTenant(node)
            && !world.Node(node).RestartBlock.HadStaleCredentials(LoginMsMax, time))
        {
            Fail(node, $"{failed.Server} refused the right password of a super user: {failed.Problem}");
        }
    }

    /// <summary>Call when a login with this generation of the password has succeeded or failed.</summary>
    public void OnLogin(TenantCall call, int generation, bool isAccepted)
    {
        var user = call.Tenant.User;
        var isExplained = SimUsers.ScramOf(call.Tenant.Mechanism) is { } scram
            ? versions.Since(call.Broker, call.SentAt)
                .Exists(version => Matches(version, scram, user, generation) == isAccepted)
            : isAccepted == (generation == 0);
        if (world.Promises.Judges(PromiseId) && !isExplained)
        {
            Fail(call.Broker, isAccepted
                ? $"{user} logged in with a password that matches none of the broker's credentials"
                : $"{user} could not log in with the right password");
        }
    }

    /// <summary>Call when a broker has answered a request within a session.</summary>
    public void OnAnswered(TenantCall call)
    {
        if (SimUsers.ScramOf(call.Tenant.Mechanism) is { } scram
            && !versions.Since(call.Broker, call.SentAt).Exists(
                it => it.Security.ScramCredentials.ContainsKey(new ScramUser(call.Tenant.User, scram.Id))))
        {
            OnServed(call, "after its user was deleted");
        }
    }

    /// <summary>Call when a login with a delegation token has succeeded or failed.</summary>
    public void OnTokenLogin(TenantCall call, string tokenId, bool isAccepted)
    {
        world.Promises.Count(PromiseId);
        var machine = world.Node(call.Broker);
        var earliestMs = machine.WallMsMin - (long)(world.Now.MsSince(call.SentAt) * ClockError) - 2;
        if (!versions.Since(call.Broker, call.SentAt).Exists(Explains))
        {
            Fail(call.Broker, isAccepted
                ? $"{call.Tenant.User} logged in with a delegation token that is unknown or has expired"
                : $"{call.Tenant.User} could not log in with a valid delegation token");
        }

        bool Explains(AccessVersion version)
        {
            var expiryMs =
                version.Security.DelegationTokens.Find(tokenId)?.ExpirationTimestamp ?? long.MinValue;
            return isAccepted ? expiryMs >= earliestMs : expiryMs <= machine.WallMsMax;
        }
    }

    /// <summary>Call when a broker has answered a request that it had to reject.</summary>
    public void OnServed(TenantCall call, string when) =>
        Fail(call.Broker, $"the broker served a request of client {call.Tenant.Id} {when}");

    private bool IsTenant(NodeId node) =>
        plan.Clients.Any(client => client is TenantPlan && client.Id == node.Value);

    private bool Matches(AccessVersion version, ScramMechanism scram, string user, int generation)
    {
        if (!version.Security.ScramCredentials.TryGetValue(new ScramUser(user, scram.Id), out var stored))
        {
            return false;
        }
        var password = SimUsers.Password(user, generation);
        var name = $"{Convert.ToHexString(stored.Salt.Span)} {password}";
        if (!_storedKeys.TryGetValue(name, out var key))
        {
            var rounds = world.Options.KeyRounds(stored.Iterations);
            key = scram.StoredKey(scram.Salt(password, stored.Salt.Span, rounds));
            _storedKeys.Add(name, key);
        }
        return stored.StoredKey.Span.SequenceEqual(key);
    }

    private void Fail(NodeId node, string words) => world.Fail(new BrokenPromise(PromiseId, words), node);
}
