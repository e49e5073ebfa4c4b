using System;
using System.Reflection;
using System.Threading;
using Testbed.Testing.Simulation.Matching;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Gives cancellation sources virtual timers.</summary>
[Replaces(typeof(CancellationTokenSource))]
internal static class CancellationShims
{
    private static FieldInfo TimerField => PrivateFields.CancellationTimer;

    public static CancellationTokenSource New(int ms) => New(TimeSpan.FromMilliseconds(ms));

    public static CancellationTokenSource New(TimeSpan delay) => new(delay, ProgramClock.Instance);

    /// <summary>A source that has a timer changes and disposes it, and creates no real one.</summary>
    [FiltersArgument("self", "System.Threading.CancellationTokenSource::CancelAfter")]
    public static CancellationTokenSource WithTimer(CancellationTokenSource source)
    {
        if (!source.IsCancellationRequested && TimerField.GetValue(source) is null)
        {
            var never = Timeout.InfiniteTimeSpan;
            TimerField.SetValue(source, ProgramClock.Instance.CreateTimer(Cancel, source, never, never));
        }
        return source;
    }

    private static void Cancel(object? source)
    {
        if (TimerField.GetValue(source) is not null)    // null once the source is disposed
        {
            ((CancellationTokenSource)source!).Cancel();
        }
    }
}
