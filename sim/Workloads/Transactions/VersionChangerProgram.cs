using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim.Plans;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Workloads;

/// <summary>A workload that upgrades and downgrades transaction.version while transactions run.</summary>
internal sealed class VersionChangerProgram(ClientContext client, VersionChangerPlan plan)
{
    private const int TimeoutMs = 2_000;
    private const sbyte SafeDowngrade = 2;    // also allows an upgrade

    public async EngineTask Run()
    {
        var random = client.Shard.Random("workload");
        while (client.Expected.IsWorkTime)
        {
            var update = new UpdateFeaturesRequestFeatureUpdateKey
            {
                Feature = "transaction.version",
                MaxVersionLevel = (short)(random.Chance(1, 2) ? 2 : random.Below(2)),
                UpgradeType = SafeDowngrade,
            };
            var outcome = await client.Cluster.SendToController<UpdateFeaturesResponse>(
                new UpdateFeaturesRequest { FeatureUpdates = [update], TimeoutMs = TimeoutMs },
                new RequestOptions(TimeoutMs));
            if (outcome.TryResponse(out var response) && response.ErrorCode == ErrorCode.None)
            {
                client.Shard.Trace.Mark("client.transaction-version-set");
            }
            await client.Shard.Delay(random.Between(1, plan.PauseMsMax));
        }
    }
}
