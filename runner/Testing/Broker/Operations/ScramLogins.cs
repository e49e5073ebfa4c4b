using System.Collections.Generic;
using System.Threading.Tasks;
using Testbed.Client;

namespace Testbed.Testing;

/// <summary>Gives the users of a test cluster their SCRAM credentials. PLAIN is in the settings.</summary>
internal static class ScramLogins
{
    private static readonly ScramMechanism[] Mechanisms = [ScramMechanism.Sha256, ScramMechanism.Sha512];

    /// <summary>Completes when the users can log in at each broker.</summary>
    public static async Task Add(
        BrokerSet brokers, TestAdmin admin, IReadOnlyList<KeyValuePair<string, string>> users)
    {
        if (users.Count == 0)
        {
            return;
        }
        await admin.Do(async cluster =>
        {
            foreach (var (name, password) in users)
            {
                foreach (var mechanism in Mechanisms)
                {
                    var credential = new ScramCredential(name, mechanism);
                    var result = await new UserAdmin(cluster).Set(credential, password, TestAdmin.TimeoutMs);
                    TestAdmin.Require(result, $"add the user {name}");
                }
            }
        }).ConfigureAwait(false);
        var count = users.Count * Mechanisms.Length;
        await MetadataWaits.ForImage(
            brokers.All,
            image => image.Security.ScramCredentials.Count >= count ? null : "it lacks a user")
            .ConfigureAwait(false);
    }
}
