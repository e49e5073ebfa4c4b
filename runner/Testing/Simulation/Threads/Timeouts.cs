using System;

namespace Testbed.Testing.Simulation.Threads;

/// <summary>Converts the timeouts of Confluent.Kafka.</summary>
internal static class Timeouts
{
    /// <summary>About 25 days, which no run reaches.</summary>
    public const long ForeverMs = int.MaxValue;

    /// <summary>A negative time means no limit.</summary>
    public static long Ms(TimeSpan time) =>
        time < TimeSpan.Zero ? ForeverMs : (long)Math.Min(Math.Ceiling(time.TotalMilliseconds), ForeverMs);

    /// <summary>Converts the timeout of a client call, where only -1 ms means no limit.</summary>
    /// <exception cref="OverflowException">The time is too long for Confluent.Kafka.</exception>
    public static long OfCall(TimeSpan time) =>
        checked((int)time.TotalMilliseconds) is not -1 and var ms ? Math.Max(ms, 0) : ForeverMs;
}
