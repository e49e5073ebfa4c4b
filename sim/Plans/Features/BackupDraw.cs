using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Faults;

namespace Testbed.Sim.Plans;

/// <summary>Adds the operator who backs up the running cluster.</summary>
internal static class BackupDraw
{
    private const int Taker = 624;

    public static RequiredMark[] Marks =>
    [
        new("backup-made", 500), new("backup-cut-repeated", 1_000), new("backup-restored", 500),
        new("backup-lease-lost", 1_000), new("backup-object-replaced", 1_000),
        new("backup-piece-moved", 1_000),
    ];

    /// <summary>A restore of the disks takes back what the cluster has committed.</summary>
    public static Plan AddTo(Plan plan, Prng random)
    {
        var taker = new BackupTakerPlan
        {
            Id = Taker,
            Topic = plan.Topics[0].Name,
            PauseMsMax = random.Between(300, 3_000),
            BytesPerSecond = random.Chance(1, 2) ? long.MaxValue : random.Between(100_000, 1_000_000),
            HasStoreFaults = random.Chance(1, 2),
        };
        return HealthDraw.CanAsk(plan) && !plan.Faults.Any(static it => it is RestoredBackup)
            ? plan with { Clients = [.. plan.Clients, taker], Nodes = [.. plan.Nodes.Select(WithOwnDefault)] }
            : plan;
    }

    /// <summary>The value hardly differs from the default, but a restore must keep it.</summary>
    private static NodePlan WithOwnDefault(NodePlan node) =>
        node with { Settings = node.Settings.SetItem("log.retention.hours", "169") };
}
