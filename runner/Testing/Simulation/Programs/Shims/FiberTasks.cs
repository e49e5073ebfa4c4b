using System.Collections.Generic;
using System.Threading.Tasks;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Replaces the default scheduler of tasks. Each task is a fiber of the current process.</summary>
[Replaces(typeof(TaskScheduler))]
internal sealed class FiberTasks : TaskScheduler
{
    private static readonly FiberTasks Instance = new();

    public static TaskScheduler get_Default() => Instance;

    public static TaskScheduler get_Current() => Current == Default ? Instance : Current;

    protected override void QueueTask(Task task) =>
        ProgramProcess.Current.Host.Process.SpawnTask(() => TryExecuteTask(task));

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) =>
        !taskWasPreviouslyQueued && TryExecuteTask(task);

    protected override IEnumerable<Task> GetScheduledTasks() => [];
}
