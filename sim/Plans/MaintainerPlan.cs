using System.Collections.Generic;
using System.Linq;
using System.Text.Json;
using System.Text.Json.Serialization;
using Testbed.Sim.Formats;

namespace Testbed.Sim.Plans;

/// <summary>
/// An operator who runs the procedures of `testbed maintain`, one after another. After a stop or an
/// interruption, the operator runs the same procedure again. The plan's topic has no effect.
/// </summary>
internal sealed record MaintainerPlan : OperatorPlan
{
    /// <summary>When the first procedure begins.</summary>
    public long AtMs { get; init; }

    public IReadOnlyList<MaintenanceTask> Tasks { get; init; } = [];

    /// <summary>
    /// The operator's process is killed soon after these actions, counted from 1 over all runs.
    /// </summary>
    public IReadOnlyList<int> KilledAfter { get; init; } = [];

    /// <summary>
    /// If true, it is also killed once within milliseconds after a procedure's last action.
    /// </summary>
    public bool IsKilledAtEnd { get; init; }

    /// <summary>If true, the command that stops a node fails for one that it has already stopped.</summary>
    public bool StopsOnlyOnce { get; init; }

    /// <summary>If true, the operator first tries each task with --dry-run.</summary>
    public bool TriesDryRun { get; init; }

    /// <summary>If true, somebody creates and deletes topics at the procedures' steps.</summary>
    public bool HasNeighbour { get; init; }

    /// <summary>If true, the operator has throttles already, which the procedures must put back.</summary>
    public bool HasThrottles { get; init; }

    /// <summary>The operator's shell commands that go wrong, each once.</summary>
    public IReadOnlyList<CommandFault> CommandFaults { get; init; } = [];

    public IEnumerable<string> Problems(Plan plan)
    {
        foreach (var task in Tasks)
        {
            if (task.Nodes.Count == 0 || (task.Nodes.Count > 1 && task.HasOneNode)
                || task.Nodes.Any(id => plan.Nodes.All(node => node.Id != id)))
            {
                yield return $"clients: {Id}: the task {task.Name} has the wrong nodes.";
            }
        }
    }
}

/// <summary>A shell command that goes wrong.</summary>
/// <param name="Number">Counts the commands of all runs from 1.</param>
/// <param name="Effect">What happens.</param>
internal sealed record CommandFault(int Number, CommandEffect Effect);

/// <summary>The ways in which a shell command goes wrong.</summary>
[JsonConverter(typeof(KebabCase<CommandEffect>))]
internal enum CommandEffect
{
    /// <summary>It fails at once, as when ssh reaches no machine.</summary>
    Fails,

    /// <summary>It fails after its work, as when ssh loses its connection.</summary>
    FailsLate,

    /// <summary>It does nothing, and ends only at its limit.</summary>
    Hangs,
}

/// <summary>One procedure, and the nodes for which it runs.</summary>
internal sealed record MaintenanceTask(MaintenanceKind Procedure, IReadOnlyList<int> Nodes)
{
    /// <summary>The state in which the task begins; null for a sound cluster.</summary>
    public Danger? Danger { get; init; }

    internal string Name => JsonNamingPolicy.KebabCaseLower.ConvertName($"{Procedure}");

    internal bool HasOneNode => Procedure
        is MaintenanceKind.Drain or MaintenanceKind.Remove
        or MaintenanceKind.Add or MaintenanceKind.ReplaceDisk;

    internal bool StopsAll => Procedure is MaintenanceKind.Backup or MaintenanceKind.Restore;
}

/// <summary>The procedures of a simulated operator.</summary>
[JsonConverter(typeof(KebabCase<MaintenanceKind>))]
internal enum MaintenanceKind
{
    Restart,
    Drain,

    /// <summary>The operator then adds the node again, because a run ends with all its nodes.</summary>
    Remove,

    Add,
    ReplaceDisk,
    Backup,

    /// <summary>The commands leave the disks as they are, which the procedure must notice.</summary>
    Restore,

    /// <summary>A restart that installs a release which lacks share.version 2.</summary>
    Downgrade,

    /// <summary>Asks for share.version 2. The nodes have no effect.</summary>
    RaiseLevel,
}

/// <summary>
/// An operator who runs `testbed backup create` during the faults, and when they have ended.
/// </summary>
internal sealed record BackupTakerPlan : OperatorPlan
{
    /// <summary>The throttle. A low one lets compaction, retention and elections overtake a backup.</summary>
    public long BytesPerSecond { get; init; } = long.MaxValue;

    /// <summary>
    /// If true, the store of the backups fails, is damaged and returns wrong bytes during the workload. A job
    /// may then also be paused while a second one runs.
    /// </summary>
    public bool HasStoreFaults { get; init; }
}
