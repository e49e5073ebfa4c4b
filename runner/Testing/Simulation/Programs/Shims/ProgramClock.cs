using System;
using System.Diagnostics;
using System.Threading;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// Replaces TimeProvider.System. It asks for the machine at each call, because shared libraries keep it.
/// </summary>
internal sealed class ProgramClock : TimeProvider
{
    // So many readings without a wait are a loop that watches the clock.
    private const int SpinReadings = 100_000;
    private const int SpinMs = 100;
    private const int DistinctReadingsMax = 10_000;    // between two waits

    public static ProgramClock Instance { get; } = new();

    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    /// <summary>Readings differ as real ones do, because programs sort by them.</summary>
    public override DateTimeOffset GetUtcNow()
    {
        var process = ProgramProcess.Current;
        if (!process.HasHost)
        {
            return DateTimeOffset.UnixEpoch;
        }
        CountReading(process);
        process.ClockLeadTicks += process.ClockReadings.Count < DistinctReadingsMax ? 1 : 0;
        return process.Host.Time.GetUtcNow().AddTicks(process.ClockLeadTicks);
    }

    /// <summary>In the units of Stopwatch.Frequency, which is a field and stays as it is.</summary>
    public override long GetTimestamp() => ProgramProcess.Current is { HasHost: true } process
        ? (long)((Int128)CountReading(process) * Stopwatch.Frequency / TimeSpan.TicksPerSecond)
        : 0;

    public override ITimer CreateTimer(
        TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        ProgramProcess.Current.Host.Time.CreateTimer(callback, state, dueTime, period);

    /// <summary>Returns the machine's monotonic time.</summary>
    private static long CountReading(ProgramProcess process)
    {
        var (ticks, count) = process.ClockReadings;
        if (count >= SpinReadings && Fiber.Current is not null)
        {
            process.ClockReadings = default;
            process.Host.Sleep(TimeSpan.FromMilliseconds(SpinMs));
        }
        var now = process.Host.Time.GetTimestamp();
        process.ClockReadings = (now, now == ticks ? count + 1 : 0);
        return now;
    }
}
