using System;
using System.Globalization;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>The date and the time. A simulated machine's time zone is UTC.</summary>
[Replaces(typeof(DateTime))]
internal static class ClockShims
{
    public static DateTime get_UtcNow() => ProgramClock.Instance.GetUtcNow().UtcDateTime;

    /// <summary>Of kind Utc, because the runtime would convert a local time with the real zone.</summary>
    public static DateTime get_Now() => get_UtcNow();

    public static DateTime get_Today() => get_UtcNow().Date;

    public static DateTime ToLocalTime(ref DateTime self) => ToUniversalTime(ref self);

    public static DateTime ToUniversalTime(ref DateTime self) =>
        self.Kind == DateTimeKind.Local
            ? self.ToUniversalTime()
            : DateTime.SpecifyKind(self, DateTimeKind.Utc);

    /// <summary>The runtime converts a text with an offset to the real zone.</summary>
    [FiltersResult("System.DateTime::Parse|ParseExact|FromFileTime", "System.Convert::ToDateTime")]
    public static DateTime WithoutZone(DateTime time) =>
        time.Kind == DateTimeKind.Local ? time.ToUniversalTime() : time;

    [Replaces(typeof(TimeProvider))]
    public static TimeProvider get_System() => ProgramClock.Instance;

    [Replaces(typeof(TimeZoneInfo))]
    public static TimeZoneInfo get_Local() => TimeZoneInfo.Utc;

    [Replaces(typeof(Environment))]
    public static long get_TickCount64() => (long)ProgramClock.Instance.GetElapsedTime(0).TotalMilliseconds;

    [Replaces(typeof(Environment))]
    public static int get_TickCount() => unchecked((int)get_TickCount64());
}

[Replaces(typeof(DateTimeOffset))]
internal static class OffsetClockShims
{
    public static DateTimeOffset get_UtcNow() => ProgramClock.Instance.GetUtcNow();

    public static DateTimeOffset get_Now() => get_UtcNow();

    public static DateTimeOffset ToLocalTime(ref DateTimeOffset self) => self.ToUniversalTime();

    public static DateTime get_LocalDateTime(ref DateTimeOffset self) => self.UtcDateTime;

    public static DateTimeOffset New(DateTime time) => new(ClockShims.ToUniversalTime(ref time));

    public static void Init(ref DateTimeOffset self, DateTime time) => self = New(time);

    public static DateTimeOffset op_Implicit(DateTime time) => New(time);

    public static DateTimeOffset Parse(string text) => Parse(text, null);

    public static DateTimeOffset Parse(string text, IFormatProvider? culture) =>
        DateTimeOffset.Parse(text, culture, DateTimeStyles.AssumeUniversal);
}
