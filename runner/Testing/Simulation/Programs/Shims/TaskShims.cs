using System;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Keeps tasks off the real thread pool, and gives their delays the virtual clock.</summary>
[Replaces(typeof(Task))]
internal static class TaskShims
{
    private const string Tasks = "System.Threading.Tasks.*";

    private static readonly TaskFactory Plain = new(FiberTasks.get_Default());
    private static readonly TaskFactory Detached =
        new(default, TaskCreationOptions.DenyChildAttach, default, FiberTasks.get_Default());

    public static TaskFactory get_Factory() =>
        TaskScheduler.Current == TaskScheduler.Default ? Plain : Task.Factory;

    public static void Start(Task self) => self.Start(FiberTasks.get_Current());

    public static Task Run(Action body) => Run(body, CancellationToken.None);

    public static Task Run(Action body, CancellationToken token) =>
        Detached.StartNew(body, token);

    public static Task Run(Func<Task> body) => Run(body, CancellationToken.None);

    public static Task Run(Func<Task> body, CancellationToken token) =>
        Detached.StartNew(body, token).Unwrap();

    public static Task<T> Run<T>(Func<T> body) => Run(body, CancellationToken.None);

    public static Task<T> Run<T>(Func<T> body, CancellationToken token) =>
        Detached.StartNew(body, token);

    public static Task<T> Run<T>(Func<Task<T>> body) => Run(body, CancellationToken.None);

    public static Task<T> Run<T>(Func<Task<T>> body, CancellationToken token) =>
        Detached.StartNew(body, token).Unwrap();

    public static Task Delay(int ms) => Delay(ms, CancellationToken.None);

    public static Task Delay(int ms, CancellationToken token) => Delay(TimeSpan.FromMilliseconds(ms), token);

    public static Task Delay(TimeSpan time) => Delay(time, CancellationToken.None);

    public static Task Delay(TimeSpan time, CancellationToken token) =>
        Task.Delay(time, ProgramClock.Instance, token);

    public static Task WaitAsync(Task self, TimeSpan time) => self.WaitAsync(time, ProgramClock.Instance);

    public static Task WaitAsync(Task self, TimeSpan time, CancellationToken token) =>
        self.WaitAsync(time, ProgramClock.Instance, token);

    [Replaces(typeof(Task<>))]
    public static Task<T> WaitAsync<T>(Task<T> self, TimeSpan time) =>
        self.WaitAsync(time, ProgramClock.Instance);

    [Replaces(typeof(Task<>))]
    public static Task<T> WaitAsync<T>(Task<T> self, TimeSpan time, CancellationToken token) =>
        self.WaitAsync(time, ProgramClock.Instance, token);

    /// <summary>Each fiber has a thread anyway, and the runtime's scheduler would start a real one.</summary>
    [FiltersArgument("creationOptions", $"{Tasks}::.ctor|StartNew")]
    public static TaskCreationOptions WithoutThread(TaskCreationOptions options) =>
        options & ~TaskCreationOptions.LongRunning;

    [FiltersArgument("continuationOptions", $"{Tasks}::.ctor|Continue*")]
    public static TaskContinuationOptions WithoutThread(TaskContinuationOptions options) =>
        options & ~TaskContinuationOptions.LongRunning;
}
