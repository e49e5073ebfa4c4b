using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Sim.Plans;

/// <summary>
/// Replaces a plan's faults and most of its clients by one operator, each of whose procedures begins in a
/// dangerous state. Without faults, the oracles know what each step must do.
/// </summary>
internal static class DangerDraw
{
    private const int TaskCount = 4;

    public static RequiredMark[] Marks => [new("copies-rotten", 1_000), new("node-found-broken", 1_000)];

    /// <summary>Damage ends some checks, so it comes last.</summary>
    private static (MaintenanceKind Kind, Danger? Danger)[] Choices =>
    [
        (MaintenanceKind.Backup, Danger.CommandFails), (MaintenanceKind.Backup, Danger.NodeDead),
        (MaintenanceKind.Backup, Danger.RestartBlocked), (MaintenanceKind.Restore, null),
        (MaintenanceKind.Restart, Danger.NodeBroken), (MaintenanceKind.Restart, Danger.RestartBlocked),
        (MaintenanceKind.Drain, Danger.DiskTight), (MaintenanceKind.Drain, Danger.MoveStuck),
        (MaintenanceKind.Drain, Danger.TargetDies), (MaintenanceKind.Remove, Danger.CommandFails),
        (MaintenanceKind.ReplaceDisk, Danger.OldNote), (MaintenanceKind.ReplaceDisk, Danger.NodeDead),
        (MaintenanceKind.ReplaceDisk, Danger.CopiesRotten),
    ];

    public static Plan AddTo(Plan plan, Prng random)
    {
        var producers = plan.Clients.OfType<ProducerPlan>().Take(2).ToList();
        var brokers = plan.Nodes.Where(static it => it.IsBroker).Select(static it => it.Id).ToList();
        if (!HealthDraw.CanAsk(plan) || producers is [] || brokers.Count < MaintenanceDraw.BrokersMin)
        {
            return plan;
        }
        var node = random.Shuffled(brokers)[0];
        var topics = plan.Topics.Where(topic => producers.Exists(it => it.Topic == topic.Name));
        plan = plan with
        {
            DurationMs = MaintenanceDraw.FormedMs + 1_500,
            Faults = [],
            Clients = [.. producers],
            Topics = [.. topics.Select(it => Narrowed(it, brokers.Count))],
            Nodes = [.. NodesAround(node, plan, random)],
        };
        List<int> all = [node, .. random.Shuffled(plan.Nodes).Select(static it => it.Id).Except([node])];
        var chosen = random.Shuffled(Choices).Take(TaskCount)
            .OrderBy(static it => it.Danger == Danger.CopiesRotten);
        List<MaintenanceTask> tasks = [.. chosen.SelectMany(it => TasksOf(it.Kind, it.Danger, all))];
        var maintainer = MaintenanceDraw.Maintainer(plan, random, MaintenanceDraw.FirstMaintainer, tasks) with
        {
            AtMs = MaintenanceDraw.FormedMs + 1_000,
            HasNeighbour = random.Chance(1, 6),
            TriesDryRun = random.Chance(1, 2),
        };
        return MaintenanceDraw.MaybeDynamic(plan, random) with { Clients = [.. plan.Clients, maintainer] };
    }

    private static MaintenanceTask[] TasksOf(MaintenanceKind kind, Danger? danger, List<int> all)
    {
        var task = new MaintenanceTask(kind, all[..1]) { Danger = danger };
        return kind == MaintenanceKind.Drain ? [task, new(MaintenanceKind.Add, task.Nodes)]
            : task.StopsAll ? [task with { Nodes = all }]
            : [task];
    }

    /// <summary>Leaves room for a drain, and a copy for a replaced disk.</summary>
    private static TopicPlan Narrowed(TopicPlan topic, int brokerCount) => topic with
    {
        Partitions = topic.IsCompacted ? 1 : int.Max(topic.Partitions, brokerCount),
        Replicas = 2,
        Configs = topic.Configs.Remove("min.insync.replicas"),
    };

    /// <summary>Gives the node a second log directory, and may put it into a rack of its own.</summary>
    private static IEnumerable<NodePlan> NodesAround(int node, Plan plan, Prng random)
    {
        var rack = random.Chance(1, 4) ? "alone" : "shared";
        return plan.Nodes.Select(it => it with
        {
            Disks = it.Id == node && it.Disks.Count == 1 ? [.. it.Disks, "more"] : it.Disks,
            Settings = it.Settings.SetItem("broker.rack", it.Id == node ? rack : "shared"),
        });
    }
}
