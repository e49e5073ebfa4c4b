using System.Collections.Generic;
using System.Linq;
using Testbed.Client;

namespace Testbed.Sim.Plans;

/// <summary>Builds the entries of server.properties that follow from the security part of a plan.</summary>
internal static class SecurityProperties
{
    /// <summary>The name of the listener for clients and other brokers.</summary>
    public const string Listener = "SASL_PLAINTEXT";

    // Both are longer than any jump of a clock. A client may ask for less.
    public const long TokenRenewalMs = 2_000_000_000_000;
    public const long TokenLifetimeMs = 3_000_000_000_000;

    private const string Modules = "org.apache.kafka.common.security";

    public static bool HasTokens(Plan plan) =>
        plan.Clients.Any(static client => client is TenantPlan { UsesTokens: true });

    public static bool HasKerberos(Plan plan) => plan.Security?.Mechanism == LoginMechanism.Kerberos
        || plan.Clients.Any(static client => client is TenantPlan { Mechanism: LoginMechanism.Kerberos });

    public static IEnumerable<KeyValuePair<string, string>> Of(Plan plan, NodePlan node)
    {
        if (plan.Security is not { } security)
        {
            yield break;
        }
        var mechanism = SimUsers.Credentials(security.Mechanism, SimUsers.Node).Mechanism;
        yield return new("listener.security.protocol.map", $"{Listener}:{Listener},CONTROLLER:{Listener}");
        yield return new("security.inter.broker.protocol", Listener);
        yield return new(
            "sasl.enabled.mechanisms",
            "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER" + (HasKerberos(plan) ? ",GSSAPI" : ""));
        yield return new("sasl.mechanism.inter.broker.protocol", mechanism);
        yield return new("sasl.mechanism.controller.protocol", mechanism);
        yield return new("connections.max.reauth.ms", $"{security.ReauthMs}");
        yield return new("quota.window.num", $"{security.BurstSeconds + 1}");
        foreach (var listener in ListenersOf(plan, node))
        {
            foreach (var (name, entry) in JaasEntries(plan))
            {
                yield return new($"listener.name.{listener}.{name}.sasl.jaas.config", entry);
            }
        }
        if (HasTokens(plan))
        {
            yield return new("delegation.token.secret.key", SimUsers.TokenKey);
            yield return new("delegation.token.expiry.time.ms", $"{TokenRenewalMs}");
            yield return new("delegation.token.max.lifetime.ms", $"{TokenLifetimeMs}");
        }
        if (security.HasAuthorizer)
        {
            var superUsers = string.Join(';', SimUsers.SuperUsers.Select(SimUsers.Principal));
            yield return new(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
            yield return new("super.users", superUsers);
            yield return new("allow.everyone.if.no.acl.found", security.AllowsWithoutAcl ? "true" : "false");
        }
    }

    /// <summary>A broker also needs the settings of the controllers' listener, to log in there.</summary>
    private static string[] ListenersOf(Plan plan, NodePlan node) =>
        plan.Nodes.Count == 1 ? ["sasl_plaintext"]
        : node.IsBroker ? ["sasl_plaintext", "controller"]
        : ["controller"];

    private static IEnumerable<(string Mechanism, string Entry)> JaasEntries(Plan plan)
    {
        var own = $"username=\"{SimUsers.Node}\" password=\"{SimUsers.Password(SimUsers.Node)}\"";
        var users = SimUsers.SuperUsers
            .Union(plan.Clients.OfType<TenantPlan>().Select(static tenant => tenant.User))
            .Select(static user => $"user_{user}=\"{SimUsers.Password(user)}\"");
        var scram = $"{Modules}.scram.ScramLoginModule required {own};";
        return
        [
            ("plain", $"{Modules}.plain.PlainLoginModule required {own} {string.Join(' ', users)};"),
            ("scram-sha-256", scram),
            ("scram-sha-512", scram),
            .. HasKerberos(plan) ? new[] { ("gssapi", JaasEntry.KerberosExample) } : [],
        ];
    }
}
