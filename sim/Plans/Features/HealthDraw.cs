using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Faults;

namespace Testbed.Sim.Plans;

/// <summary>Adds the operator who runs `testbed health`.</summary>
internal static class HealthDraw
{
    private const int Watcher = 622;

    public static RequiredMark[] Marks =>
    [
        new("health-passed", 500), new("health-failed", 500), new("health-named-block", 500),
        new("store-rolled-back", 1_000), new("quorum-ended", 500),
        new("sickness-passed", 500), new("damage-repaired", 500), new("health-named-damage", 500),
        new("replica-copied-again", 1_000), new("metadata-healed", 500), new("object-damage-reported", 1_000),
        new("two-sicknesses-passed", 1_000), new("harmed-file-survived", 500),
        new("harmed-file-reported", 500),
    ];

    public static Plan AddTo(Plan plan, Prng random)
    {
        var watcher = new HealthWatcherPlan { Id = Watcher, Topic = plan.Topics[0].Name, PauseMsMax = 3_000 };
        if (Blockable(plan) is [_, ..] nodes && random.Chance(1, 2))
        {
            var node = nodes[random.Below(nodes.Count)];
            watcher = watcher with { BlockedNode = node, Blocker = BlockerOf(plan, random) };
        }
        watcher = watcher with
        {
            SickNode = random.Chance(2, 3) ? Broker() : null,
            IsFrozen = random.Chance(1, 2),
            DamagedNode = random.Chance(2, 3) ? Broker() : null,
            StoppedNode = random.Chance(1, 2) ? random.Shuffled(plan.Nodes)[0].Id : null,
            CrowdedNode = random.Chance(1, 3) ? random.Shuffled(plan.Nodes)[0].Id : null,
            DamagedMetadataNode = random.Chance(1, 2) ? random.Shuffled(plan.Nodes)[0].Id : null,
            StopsAfterDamage = random.Chance(1, 2),
            IsSlow = random.Chance(1, 2),
            HasTwoSick = random.Chance(1, 2),
            HarmedNode = random.Chance(2, 3) ? Broker() : null,
            IsTruncatedFirst = random.Chance(1, 2),
        };
        return CanAsk(plan) ? plan with { Clients = [.. plan.Clients, watcher] } : plan;

        int Broker() => random.Shuffled(plan.Nodes.Where(static it => it.IsBroker))[0].Id;
    }

    /// <summary>A node at its limit of connections rightly refuses a trial, and damage may last.</summary>
    public static bool CanAsk(Plan plan) => plan.Promises == PromiseScope.All && !plan.Nodes
        .SelectMany(static it => it.Settings.Keys)
        .Any(static it => it.Contains("max.connection", StringComparison.Ordinal));

    /// <summary>Returns the nodes that must log in at another controller.</summary>
    public static List<int> Blockable(Plan plan) =>
        [.. plan.Nodes.Select(static it => it.Id).Where(id => plan.Controllers.Any(it => it.Value != id))];

    public static RestartBlocker BlockerOf(Plan plan, Prng random) =>
        plan.Security is null || !random.Chance(3, 4) ? RestartBlocker.Address : RestartBlocker.Credentials;
}
