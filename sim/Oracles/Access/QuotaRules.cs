using System.Collections.Immutable;
using Testbed.Node.Controller;

namespace Testbed.Sim.Oracles;

/// <summary>Finds the quota that applies to a client, by the order of precedence of KIP-55.</summary>
internal static class QuotaRules
{
    public const string Produced = "producer_byte_rate";
    public const string Fetched = "consumer_byte_rate";
    public const string Time = "request_percentage";
    public const string Mutations = "controller_mutation_rate";
    public const string Connections = "connection_creation_rate";

    /// <summary>Returns null if the client has no quota with this key.</summary>
    public static AppliedQuota? Find(
        ImmutableSortedDictionary<QuotaEntity, ImmutableSortedDictionary<string, double>> all,
        string key,
        string user,
        string clientId)
    {
        foreach (var byUser in new[] { user, QuotaEntity.Default, null })
        {
            foreach (var byClient in new[] { clientId, QuotaEntity.Default, null })
            {
                var quotas = all.Find(new QuotaEntity(byUser, byClient, null));
                if (quotas is not null && quotas.TryGetValue(key, out var value))
                {
                    return new AppliedQuota(
                        byUser is null ? null : user, byClient is null ? null : clientId, value);
                }
            }
        }
        return null;
    }
}

/// <summary>A quota, and the user and client id that share it. Null stands for all.</summary>
internal sealed record AppliedQuota(string? User, string? ClientId, double Value);
