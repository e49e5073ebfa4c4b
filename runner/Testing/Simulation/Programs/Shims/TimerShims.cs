using System;
using System.Runtime.CompilerServices;
using System.Threading;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>The program holds a real timer that never fires. A virtual twin does the work.</summary>
[Replaces(typeof(Timer))]
internal static class TimerShims
{
    private static readonly ConditionalWeakTable<ITimer, ITimer> Twins = [];

    public static Timer New(TimerCallback callback)
    {
        Timer? timer = null;
        return timer = New(_ => callback(timer), null, Timeout.Infinite, Timeout.Infinite);
    }

    public static Timer New(TimerCallback callback, object? state, int due, int period) =>
        New(callback, state, Span(due), Span(period));

    public static Timer New(TimerCallback callback, object? state, uint due, uint period) =>
        New(callback, state, Span(due), Span(period));

    public static Timer New(TimerCallback callback, object? state, long due, long period) =>
        New(callback, state, Span(due), Span(period));

    public static Timer New(TimerCallback callback, object? state, TimeSpan due, TimeSpan period)
    {
        var timer = new Timer(static _ => { });
        Twins.Add(timer, ProgramClock.Instance.CreateTimer(Fire, null, due, period));
        return timer;

        void Fire(object? unused)
        {
            if (!IsDisposed(timer))
            {
                callback(state);
            }
            else if (Twins.TryGetValue(timer, out var twin))
            {
                twin.Dispose();
            }
        }
    }

    public static bool Change(Timer self, int due, int period) => Change(self, Span(due), Span(period));

    public static bool Change(Timer self, uint due, uint period) => Change(self, Span(due), Span(period));

    public static bool Change(Timer self, long due, long period) => Change(self, Span(due), Span(period));

    [Replaces(typeof(Timer))]
    [Replaces(typeof(ITimer))]
    public static bool Change(ITimer self, TimeSpan due, TimeSpan period) =>
        Twins.TryGetValue(self, out var twin)
            ? !IsDisposed(self) && twin.Change(due, period)
            : self.Change(due, period);

    [Replaces(typeof(PeriodicTimer))]
    public static PeriodicTimer New(TimeSpan period) => new(period, ProgramClock.Instance);

    private static bool IsDisposed(ITimer real) =>
        !real.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

    private static TimeSpan Span(long ms) => TimeSpan.FromMilliseconds(ms == uint.MaxValue ? -1 : ms);
}
