using System.Collections.Generic;
using System.Linq;

namespace Testbed.Sim.Plans;

/// <summary>Validates the security part of a plan and the clients that need it.</summary>
internal static class SecurityCheck
{
    private const long ReauthMsMin = 100;    // a shorter session may expire before its first request
    private const int BurstSecondsMax = 3_600;

    public static IEnumerable<string> Problems(Plan plan)
    {
        if (plan.Security is { ReauthMs: not 0 and (< ReauthMsMin or > int.MaxValue) }
            or { BurstSeconds: < 1 or > BurstSecondsMax })
        {
            yield return $"security: reauthMs must be 0 or {ReauthMsMin}..{int.MaxValue}, and burstSeconds "
                + $"must be 1..{BurstSecondsMax}.";
        }
        if (plan is { Security: not null, Scenario: not null })
        {
            yield return "security: the services of a scenario cannot log in; remove security.";
        }
        foreach (var client in plan.Clients.OfType<AccessPlan>())
        {
            if (plan.Security is null)
            {
                yield return $"clients: {client.Id} needs a plan with security.";
            }
            if (client.PauseMsMax < 1)
            {
                yield return $"clients: {client.Id} needs a pauseMsMax of at least 1.";
            }
            if (plan.Clients.Any(other => Uses(other, client.Topic)))
            {
                yield return $"clients: only tenants and their admin may use '{client.Topic}'.";
            }
            if (client is TenantPlan tenant && !(IsName(tenant.User) && IsName(tenant.ClientId)))
            {
                yield return $"clients: {client.Id} needs a user and a clientId of lower-case letters, "
                    + $"other than {string.Join(", ", SimUsers.SuperUsers)}.";
            }
        }
    }

    private static bool Uses(ClientPlan client, string topic) => client switch
    {
        AccessPlan or OperatorPlan => false,
        GroupMemberPlan member when member.Besides == topic => true,
        TransactionalPlan writer when writer.Written.Contains(topic) => true,
        _ => client.Topic == topic,
    };

    private static bool IsName(string name) =>
        name.Length > 0 && name.All(char.IsAsciiLetterLower) && !SimUsers.SuperUsers.Contains(name);
}
