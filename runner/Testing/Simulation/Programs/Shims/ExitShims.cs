using System;
using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Loader;
using System.Threading;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Signals and the ways in which a process ends.</summary>
[Replaces(typeof(Environment))]
internal static class ExitShims
{
    private const int Aborted = 134;
    private const int Killed = 137;

    private static ProgramLifetime Lifetime => ProgramProcess.Current.Lifetime;

    public static int get_ExitCode() => Lifetime.ExitCode;

    public static void set_ExitCode(int code) => Lifetime.ExitCode = code;

    public static void Exit(int code)
    {
        Lifetime.Exit(code);
        ThreadShims.Sleep(Timeout.Infinite);
    }

    public static void FailFast(string? message) => Die(Aborted, $"{message}");

    public static void FailFast(string? message, Exception? error) =>
        Die(Aborted, $"{message} {error?.Message}");

    [Replaces(typeof(Process))]
    public static void Kill(Process self) => Die(Killed, "It killed itself.");

    [Replaces(typeof(Process))]
    public static void Kill(Process self, bool killsChildren) => Kill(self);

    [Replaces(typeof(PosixSignalRegistration))]
    public static PosixSignalRegistration Create(PosixSignal signal, Action<PosixSignalContext> handler)
    {
        Lifetime.Signals.Add((signal, handler));
        return (PosixSignalRegistration)RuntimeHelpers.GetUninitializedObject(
            typeof(PosixSignalRegistration));
    }

    [Replaces(typeof(Console))]
    public static void add_CancelKeyPress(ConsoleCancelEventHandler handler) =>
        Lifetime.CancelKeyPress += handler;

    [Replaces(typeof(Console))]
    public static void remove_CancelKeyPress(ConsoleCancelEventHandler handler) =>
        Lifetime.CancelKeyPress -= handler;

    [Replaces(typeof(AppDomain))]
    public static void add_ProcessExit(AppDomain self, EventHandler handler) =>
        Lifetime.ProcessExit += handler;

    [Replaces(typeof(AppDomain))]
    public static void remove_ProcessExit(AppDomain self, EventHandler handler) =>
        Lifetime.ProcessExit -= handler;

    [Replaces(typeof(AssemblyLoadContext))]
    public static void add_Unloading(AssemblyLoadContext self, Action<AssemblyLoadContext> handler) =>
        Lifetime.ProcessExit += (_, _) => handler(self);

    /// <summary>These events would come from the real process, and would keep the run in memory.</summary>
    [Intercepts(
        "System.AppDomain|System.Threading.Tasks.TaskScheduler::add_*",
        "System.Runtime.Loader.AssemblyLoadContext::add_*",
        "System.Net.NetworkInformation.NetworkChange::add_*",
        "System.Diagnostics.Tracing.EventListener::EnableEvents|DisableEvents",
        "System.IO.FileSystemWatcher::set_EnableRaisingEvents")]
    public static object? NeverRaise(MethodBase method, object? self, object?[] arguments) => null;

    private static void Die(int code, string reason)
    {
        Lifetime.End(code, reason);
        ThreadShims.Sleep(Timeout.Infinite);
    }
}
