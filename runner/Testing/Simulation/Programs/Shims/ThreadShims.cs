using System;
using System.Threading;
using Testbed.Testing.Simulation.Matching;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Runs a program's threads as fibers. See <see cref="ProgramThread"/>.</summary>
[Replaces(typeof(Thread))]
internal static class ThreadShims
{
    private static ServiceProcess Process => ProgramProcess.Current.Host.Process;

    public static Thread New(ThreadStart body) => New(_ => body());

    public static Thread New(ThreadStart body, int stackSize) => New(body);

    public static Thread New(ParameterizedThreadStart body) =>
        ProgramProcess.Current.Threads.Add(body).Handle;

    public static Thread New(ParameterizedThreadStart body, int stackSize) => New(body);

    public static void Start(Thread self) => Start(self, null);

    public static void Start(Thread self, object? argument) => Start(self, argument, PoolShims.InContext);

    public static void UnsafeStart(Thread self) => UnsafeStart(self, null);

    public static void UnsafeStart(Thread self, object? argument) =>
        Start(self, argument, static work => work);

    public static void Sleep(int ms) => Sleep(TimeSpan.FromMilliseconds(ms));

    /// <summary>Even the shortest sleep takes time, because it may stand in a loop that waits.</summary>
    public static void Sleep(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan((long)time.TotalMilliseconds, -1, nameof(time));
        Process.WaitForProgram(condition: null, (long)time.TotalMilliseconds == 0 ? 1 : Timeouts.Ms(time));
    }

    public static bool Yield()
    {
        Sleep(0);
        return true;
    }

    public static void SpinWait(int iterations) => Sleep(0);

    public static void Join(Thread self) => Join(self, Timeout.Infinite);

    public static bool Join(Thread self, TimeSpan time) => Join(self, (int)time.TotalMilliseconds);

    public static bool Join(Thread self, int ms) => ProgramThread.Of(self)?.Fiber is { } fiber
        ? Process.WaitForProgram(() => fiber.HasEnded, ms)
        : throw new ThreadStateException("Thread has not been started.");

    public static Thread get_CurrentThread() => ProgramProcess.Current.Threads.Current.Handle;

    [Replaces(typeof(Environment))]
    public static int get_CurrentManagedThreadId() => ProgramProcess.Current.Threads.Current.Id;

    public static int get_ManagedThreadId(Thread self) => ProgramThread.Of(self)?.Id ?? 0;

    public static int GetCurrentProcessorId() => 0;

    public static bool get_IsThreadPoolThread(Thread self) => ProgramThread.Of(self)?.Body is null;

    public static bool get_IsAlive(Thread self) => ProgramThread.Of(self)?.IsAlive ?? true;

    public static ThreadState get_ThreadState(Thread self) => ProgramThread.Of(self) switch
    {
        { Fiber: null } => self.ThreadState,
        { IsAlive: false } => ThreadState.Stopped,
        _ => self.ThreadState & ThreadState.Background,
    };

    /// <summary>Only the real current thread answers these.</summary>
    [FiltersArgument("self", "System.Threading.Thread::*_CurrentCulture|*_CurrentUICulture")]
    public static Thread Real(Thread thread) => thread == get_CurrentThread() ? Thread.CurrentThread : thread;

    private static void Start(Thread handle, object? argument, Func<Action, Action> bind)
    {
        if (ProgramThread.Of(handle) is not { Fiber: null, Body: { } body } thread)
        {
            throw new ThreadStateException("Thread is running or terminated; it cannot restart.");
        }
        thread.Fiber = Process.SpawnTask(bind(() => body(argument)));
    }
}
