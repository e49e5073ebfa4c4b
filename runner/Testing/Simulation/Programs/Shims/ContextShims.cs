using System.Threading;
using System.Threading.Tasks;
using Testbed.Testing.Simulation.Matching;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// Each fiber has a <see cref="ServiceContext"/>, which sees its blocking waits. To a program, that context
/// must look like none, and must leave continuations to the program's own contexts and schedulers.
/// </summary>
internal static class ContextShims
{
    private const string Awaitables =
        "System.Threading.Tasks.*|System.Runtime.CompilerServices.Configured*::ConfigureAwait";

    private static bool HasOwnContext => SynchronizationContext.Current is not ServiceContext { Own: null };

    private static bool HasOwnScheduler => FiberTasks.get_Current() is not FiberTasks;

    /// <summary>Leaving the simulator's context would only cost a trip through the real pool.</summary>
    [FiltersArgument("continueOnCapturedContext", Awaitables)]
    public static bool KeepContext(bool keeps) => keeps || !(HasOwnContext || HasOwnScheduler);

    [FiltersArgument("options", Awaitables)]
    public static ConfigureAwaitOptions KeepContext(ConfigureAwaitOptions options) =>
        KeepContext(false) ? options | ConfigureAwaitOptions.ContinueOnCapturedContext : options;

    /// <summary>An await prefers a context to a scheduler. The async method restores the context.</summary>
    [Precedes("System.Runtime.CompilerServices.*MethodBuilder*::Await*OnCompleted")]
    public static void BeforeAwait(string member)
    {
        Causality.BeforeAwait();
        WorkStart.BeforeAwait();
        if (HasOwnScheduler && !HasOwnContext)
        {
            SynchronizationContext.SetSynchronizationContext(Wrap(new OnScheduler(TaskScheduler.Current)));
        }
    }

    [Replaces(typeof(SynchronizationContext))]
    public static SynchronizationContext? get_Current() =>
        SynchronizationContext.Current is ServiceContext ours ? ours.Own : SynchronizationContext.Current;

    [FiltersArgument("syncContext", "System.Threading.SynchronizationContext::SetSynchronizationContext")]
    public static SynchronizationContext? Wrap(SynchronizationContext? own) => Fiber.Current switch
    {
        null => own,
        var fiber => own is null ? fiber.Process.Context : new ServiceContext(fiber.Process, own),
    };

    private sealed class OnScheduler(TaskScheduler scheduler) : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state) =>
            new Task(d.Invoke, state).Start(scheduler);
    }
}
