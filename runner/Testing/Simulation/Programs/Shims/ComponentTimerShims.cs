using System;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Timers;
using Testbed.Testing.Simulation.Matching;
using Testbed.Testing.Simulation.Threads;
using Timer = System.Timers.Timer;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>A System.Timers.Timer stays disabled. A virtual timer raises its event.</summary>
[Replaces(typeof(Timer))]
internal static class ComponentTimerShims
{
    private static readonly ConditionalWeakTable<Timer, ITimer> Running = [];

    public static bool get_Enabled(Timer self) =>
        Running.TryGetValue(self, out _) && !PrivateFields.IsDisposed(self);

    public static void set_Enabled(Timer self, bool isEnabled)
    {
        if (isEnabled)
        {
            ObjectDisposedException.ThrowIf(PrivateFields.IsDisposed(self), self);
            var interval = TimeSpan.FromMilliseconds(Math.Ceiling(self.Interval));
            Running.GetValue(
                self, _ => ProgramClock.Instance.CreateTimer(_ => Fire(self), null, interval, interval));
        }
        else if (Running.Remove(self, out var twin))
        {
            twin.Dispose();
        }
    }

    public static void Start(Timer self) => set_Enabled(self, true);

    public static void Stop(Timer self) => set_Enabled(self, false);

    public static void Close(Timer self) => Stop(self);

    public static void set_Interval(Timer self, double ms)
    {
        (self.Interval, var wasEnabled) = (ms, get_Enabled(self));
        Stop(self);
        set_Enabled(self, wasEnabled);
    }

    private static void Fire(Timer timer)
    {
        var wasEnabled = get_Enabled(timer);
        set_Enabled(timer, wasEnabled && timer.AutoReset);
        if (!wasEnabled)
        {
            return;
        }
        try
        {
            PrivateFields.HandlersOf(timer)?.Invoke(timer, new ElapsedEventArgs(ClockShims.get_Now()));
        }
        catch (Exception error) when (error is not RunOverException)
        {
            ProgramProcess.Current.Host.Log(
                $"System.Timers.Timer swallowed {error.GetType().Name}: {error.Message}");
        }
    }
}
