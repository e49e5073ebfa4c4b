using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Faults;

namespace Testbed.Sim.Plans;

/// <summary>
/// Adds the operators who run the procedures of `testbed maintain`, together with what makes each one hard.
/// </summary>
internal static class MaintenanceDraw
{
    public const int BrokersMin = 3;
    public const int FirstMaintainer = 620;
    public const long FormedMs = 2_500;

    private const int Reassigner = 623;
    private const int BlockFault = 6_200_000;

    public static RequiredMark[] Marks =>
    [
        new("procedure-restart", 500), new("procedure-drain", 500), new("procedure-remove", 1_000),
        new("procedure-add", 500), new("procedure-replace-disk", 500), new("procedure-killed", 500),
        new("procedure-continued", 5_000), new("procedure-stopped", 500), new("procedure-backup", 500),
        new("procedure-restore", 1_000), new("procedure-downgrade", 9_000),
        new("fault.blocked-restart", 1_000), new("command-failed", 1_000), new("disks-restored", 1_000),
    ];

    public static Plan AddTo(Plan plan, Prng random)
    {
        // Other operators would undo the procedures' work, and a copy of a node is no machine of theirs.
        var fits = HealthDraw.CanAsk(plan) && plan.Nodes.Count > 1
            && !plan.Clients.Any(
                static it => it is QuorumAdminPlan or ClusterAdminPlan { IsRash: true } or MaintainerPlan)
            && !plan.Faults.Any(static it => it is RestoredBackup or CopiedNode or ClonedCluster);
        if (!fits)
        {
            return plan;
        }
        var first = Maintainer(plan, random, FirstMaintainer, TasksOf(plan, random));
        var task = first.Tasks[0];
        var mayFindDead = task.HasOneNode || task.Procedure == MaintenanceKind.Backup;
        var danger = mayFindDead && random.Chance(1, 3) ? Danger.NodeDead : (Danger?)null;
        List<ClientPlan> added =
            [first with { Tasks = [task with { Danger = danger }, .. first.Tasks.Skip(1)] }];
        if (!task.StopsAll && random.Chance(1, 3))
        {
            var restart = new MaintenanceTask(MaintenanceKind.Restart, SomeNodes(plan, random));
            added.Add(Maintainer(plan, random, FirstMaintainer + 1, [restart]) with { AtMs = first.AtMs });
        }
        if (task.Procedure is MaintenanceKind.Drain or MaintenanceKind.Remove && random.Chance(1, 2))
        {
            added.Add(new ReassignerPlan { Id = Reassigner, Topic = plan.Topics[0].Name, PauseMsMax = 300 });
        }
        if (task.Procedure == MaintenanceKind.Restart && random.Chance(1, 2))
        {
            plan = ClusterFeatures.ThrottledTopic(plan, random) with { Faults = plan.Faults };
        }
        plan = WithFitFaults(MaybeDynamic(MaybeBlocked(plan, random, first), random), task);
        return plan with { Clients = [.. plan.Clients, .. added] };
    }

    public static MaintainerPlan Maintainer(Plan plan, Prng random, int id, List<MaintenanceTask> tasks)
    {
        var actionCount = 4 * tasks[0].Nodes.Count;
        return new()
        {
            Id = id,
            Topic = plan.Topics[0].Name,
            AtMs = random.Between(FormedMs / 2, long.Max(FormedMs, plan.DurationMs / 3)),
            Tasks = tasks,
            KilledAfter = random.Chance(1, 2) ? [1 + random.Below(actionCount)] : [],
            StopsOnlyOnce = random.Chance(1, 2),
            HasNeighbour = random.Chance(1, 2),
            IsKilledAtEnd = random.Chance(1, 4),
            HasThrottles = random.Chance(1, 2),
            CommandFaults = random.Chance(1, 2)
                ? [new(1 + random.Below(3 * tasks[0].Nodes.Count), (CommandEffect)random.Below(3))]
                : [],
        };
    }

    private static List<MaintenanceTask> TasksOf(Plan plan, Prng random)
    {
        int[] node = [plan.Nodes[random.Below(plan.Nodes.Count)].Id];
        List<int> all = [.. random.Shuffled(plan.Nodes).Select(static it => it.Id)];

        // No check can prevent that another client raises a level while a node is stopped.
        var keepsLevels = !plan.Clients.Any(static it => it is ClusterAdminPlan or DeadLetterAdminPlan);
        var copy = random.Chance(1, 2) ? MaintenanceKind.Backup : MaintenanceKind.Restore;
        return random.Below(10) switch
        {
            0 => [new(MaintenanceKind.Drain, node), new(MaintenanceKind.Add, node)],
            1 or 2 or 3 => [new(MaintenanceKind.Remove, node)],
            4 or 5 => [new(MaintenanceKind.ReplaceDisk, node)],
            6 => [new(copy, random.Chance(1, 4) ? all[1..] : all)],
            7 when keepsLevels => random.Shuffled<MaintenanceTask>(
                [new(MaintenanceKind.Downgrade, node), new(MaintenanceKind.RaiseLevel, node)]),
            _ => [new(MaintenanceKind.Restart, SomeNodes(plan, random))],
        };
    }

    private static List<int> SomeNodes(Plan plan, Prng random) =>
        [.. random.Shuffled(plan.Nodes).Take(2 + random.Below(2)).Select(static it => it.Id)];

    private static Plan MaybeBlocked(Plan plan, Prng random, MaintainerPlan first)
    {
        var node = first.Tasks[0].Nodes[0];
        if (!HealthDraw.Blockable(plan).Contains(node) || random.Chance(2, 3))
        {
            return plan;
        }
        var block = new BlockedRestart(node, HealthDraw.BlockerOf(plan, random), random.Between(2_000, 9_000))
        {
            Id = BlockFault,
            AtMs = long.Min(first.AtMs - 1, plan.DurationMs),
        };
        return plan with { Faults = [.. plan.Faults.Append(block).OrderBy(static it => it.AtMs)] };
    }

    public static Plan MaybeDynamic(Plan plan, Prng random)
    {
        if (plan.Format is not null || random.Chance(1, 4))
        {
            return plan;
        }
        var joins = random.Chance(1, 2) ? "true" : "false";
        var nodes = plan.Nodes.Select(it => it.IsController
            ? it with { Settings = it.Settings.SetItem("controller.quorum.auto.join.enable", joins) }
            : it);
        return plan with
        {
            Format = new FormatPlan { Voters = [.. plan.Controllers.Select(static id => id.Value)] },
            Nodes = [.. nodes],
        };
    }

    /// <summary>
    /// A replaced disk uses up the loss that the topics tolerate, so no fault may then lose data too. A lost
    /// node may be one too many beside a dead or removed one, and a backup waits for it again and again.
    /// </summary>
    private static Plan WithFitFaults(Plan plan, MaintenanceTask task) => plan with
    {
        Faults = task.Procedure == MaintenanceKind.ReplaceDisk ? [.. plan.Faults.Where(KeepsData)]
            : task.HasOneNode || task.StopsAll ? [.. plan.Faults.Where(static it => it is not LostNode)]
            : plan.Faults,
    };

    private static bool KeepsData(Fault fault) => fault
        is MessageDelay or SlowLink or Stall or ConnectionReset or HalfOpen or RefusedConnect
        or NetworkPartition or OneWayPartition or HeldMessage or ProcessCrash or Restart or Pause or SlowDisk
        or ClockSkew or ClockDrift or BlockedRestart;
}
