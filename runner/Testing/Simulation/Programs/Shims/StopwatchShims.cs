using System;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>The real stopwatch never runs. A table beside it has its state.</summary>
[Replaces(typeof(Stopwatch))]
internal static class StopwatchShims
{
    private static readonly ConditionalWeakTable<Stopwatch, StrongBox<(long Sum, long? Since)>> States = [];

    public static long GetTimestamp() => ProgramClock.Instance.GetTimestamp();

    public static TimeSpan GetElapsedTime(long start) => ProgramClock.Instance.GetElapsedTime(start);

    public static Stopwatch StartNew()
    {
        var watch = new Stopwatch();
        Start(watch);
        return watch;
    }

    public static void Start(Stopwatch self) => StateOf(self).Since ??= GetTimestamp();

    public static void Stop(Stopwatch self) => StateOf(self) = (get_ElapsedTicks(self), null);

    public static void Reset(Stopwatch self) => StateOf(self) = (0, null);

    public static void Restart(Stopwatch self) => StateOf(self) = (0, GetTimestamp());

    public static bool get_IsRunning(Stopwatch self) => StateOf(self).Since is not null;

    public static long get_ElapsedTicks(Stopwatch self) =>
        StateOf(self).Sum + ((GetTimestamp() - StateOf(self).Since) ?? 0);

    public static TimeSpan get_Elapsed(Stopwatch self) => Stopwatch.GetElapsedTime(0, get_ElapsedTicks(self));

    public static long get_ElapsedMilliseconds(Stopwatch self) => (long)get_Elapsed(self).TotalMilliseconds;

    private static ref (long Sum, long? Since) StateOf(Stopwatch watch) =>
        ref States.GetOrCreateValue(watch).Value;
}
