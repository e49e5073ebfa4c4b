using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Procedures;
using Testbed.Node.Controller;
using Testbed.Sim.Clusters;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Runs;

/// <summary>
/// Compares the cluster after a complete procedure with what the operator has asked for. This is a part of
/// promise V10.
/// </summary>
internal sealed class ProcedureResults(MaintenanceStage stage, Cluster cluster, MaintainerProgram owner)
{
    private MetadataImage Image => cluster.NewestMetadata;

    private IEnumerable<PartitionImage> Partitions => Image.Topics.SelectMany(static it => it.Partitions);

    /// <summary>
    /// Whether no other client changes settings, and no broker that is down keeps old ones.
    /// </summary>
    private bool HasCalmSettings =>
        cluster.Plan.Faults.Count == 0 && owner.Shell.Stopped.Count == 0 && !stage.HasSeveralOperators
        && !cluster.Plan.Clients.Any(static it => it is ClusterAdminPlan or ReassignerPlan);

    /// <summary>Whether the procedure alone changes the metadata.</summary>
    public bool IsAlone => HasCalmSettings && cluster.Plan.Clients
        .All(static it => it is ProducerPlan or HealthWatcherPlan or MaintainerPlan { HasNeighbour: false });

    /// <summary>Returns what the procedure has not done, or null.</summary>
    /// <param name="task">The task.</param>
    /// <param name="isRefused">True if the procedure has said that nothing is left to do.</param>
    public string? Rest(MaintenanceTask task, bool isRefused)
    {
        var node = task.Nodes[0];
        var own = task.Procedure switch
        {
            MaintenanceKind.Remove => OfRemoval(node, isRefused) ?? OfThrottles(),
            MaintenanceKind.Drain => OfDrain(node) ?? OfThrottles(),
            MaintenanceKind.Add => OfAddition(node) ?? OfThrottles() ?? OfVote(node),
            MaintenanceKind.ReplaceDisk =>
                OfCommand(task, NodeAction.ReplaceDisk) ?? (owner.WasVoter ? OfVote(node) : null)
                    ?? OfReturn(task),
            MaintenanceKind.Restart or MaintenanceKind.Downgrade =>
                OfCommand(task, NodeAction.Upgrade) ?? OfReturn(task),
            MaintenanceKind.Backup or MaintenanceKind.Restore => OfCopies(task),
            _ => null,
        };
        return own ?? (IsAlone && HasNote($" {task.Name} {node} ") ? "it has left its note" : null);
    }

    /// <summary>
    /// Describes the metadata that a dry run must leave alone, without the controller's own.
    /// </summary>
    public List<string> Shape() =>
    [
        .. cluster.Plan.Topics.SelectMany(it => Image.Topic(it.Name)?.Partitions ?? [])
            .Select(static it => string.Join(',', it.Replicas)),
        .. Image.AllConfigs
            .Where(it => it.Key.Type == ConfigResourceType.Broker || Image.Topic(it.Key.Name) is not null)
            .SelectMany(static it => it.Value, static (resource, it) => $"{resource.Key} {it}"),
        .. Image.Brokers.Select(static it => $"broker {it.Id}"),
        .. stage.Stops.Voters().Select(static it => $"voter {it}"),
    ];

    private string? OfRemoval(int node, bool isRefused) =>
        Image.Broker(new NodeId(node)) is not null ? "it is still registered"
        : isRefused && HasNote($" remove {node} Stopping") ? "it refuses to continue its own work"
        : stage.Stops.Voters().Contains(node) ? "it is still a voter"
        : HasReplicas(node) ? "it still has replicas"
        : !stage.Machines.IsStopped(node) ? "it still runs"
        : null;

    private string? OfDrain(int node) =>
        IsAlone && HasReplicas(node) ? "it still has replicas"
        : HasCalmSettings && cluster.Brokers.Contains(node) && CordonOf(node) != "*"
            && MetadataVersions.LevelOf(Image) >= MetadataVersions.WithCordons ? "it may get new replicas"
        : null;

    private string? OfAddition(int node) =>
        HasCalmSettings && CordonOf(node) == "*" ? "it is still cordoned"
        : owner.Shell.DeadNode == node ? "it has not started it"
        : IsAlone && IsOwedReplicas(node) && !HasReplicas(node) ? "it has no replica"
        : null;

    private bool IsOwedReplicas(int node) => cluster.Brokers.Contains(node)
        && Partitions.Sum(static it => it.Replicas.Count) >= 2 * stage.BrokerCount
        && Image.Brokers.DistinctBy(static it => it.Rack).Count() == 1
        && !cluster.Machines.Exists(static it => it.LacksSpace);

    private string? OfThrottles() =>
        HasCalmSettings && stage.Throttles.Changed() is { } lost ? $"it has not put back {lost}" : null;

    private string? OfVote(int node) =>
        stage.ListenerOf(node) is not null && !stage.Stops.Voters().Contains(node) ? "it is no voter" : null;

    private string? OfCommand(MaintenanceTask task, NodeAction action) => task.Nodes
        .Where(node => !owner.Shell.HasDone(action, node) || !owner.Shell.HasStarted(node))
        .Select(static node => $"it has left node {node} out").FirstOrDefault();

    private string? OfReturn(MaintenanceTask task) =>
        task.Nodes.Select(node => stage.Stops.LagOf(node, owner.Shell.StoppedAt(node)))
            .FirstOrDefault(static lag => lag is not null)
        ?? (IsAlone && Partitions.Any(LacksPreferredLeader) ? "a preferred leader does not lead" : null);

    private bool LacksPreferredLeader(PartitionImage partition) =>
        partition.Replicas[0] is var first && partition.Leader.Value != first && partition.Isr.Contains(first)
        && cluster.Machine(first).Setting("leadership.cordoned") != "true";

    private string? OfCopies(MaintenanceTask task) =>
        task.Procedure == MaintenanceKind.Restore && !owner.WasWarned && !owner.Shell.Exit!.IsDownConfirmed
            ? "no disk has changed"
        : !(stage.Machines.WhollyCopiedAt > owner.EndedAt)
            && !(owner.WasWarned && task.Nodes.Count < cluster.Machines.Count)
            ? "its copies are not of one moment"
        : null;

    private bool HasReplicas(int node) => Partitions.Any(it => it.Replicas.Contains(node));

    private bool HasNote(string part) =>
        Image.Quotas.Keys.Any(it => it.ClientId?.Contains(part, StringComparison.Ordinal) == true);

    private string? CordonOf(int node) =>
        Image.Configs(new ConfigResource(ConfigResourceType.Broker, $"{node}")).Find("cordoned.log.dirs");
}
