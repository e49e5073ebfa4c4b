using System;
using System.Globalization;
using System.Linq;
using System.Text.RegularExpressions;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>Debezium's forms of dates, times and intervals.</summary>
internal sealed class TimeFormats(ConnectSettings settings)
{
    private const string Epoch = "1970-01-01";
    private const string Own = "io.debezium.time.";
    private const string OfConnect = "org.apache.kafka.connect.data.";
    private const double DaysPerMonth = 365.25 / 12;

    // Debezium passes on the numbers that the JDBC driver has for the infinities.
    private const long Latest = 9_223_372_036_825_200_000;
    private const long Earliest = -9_223_372_036_832_400_000;
    private const long LatestDay = -2_147_472_692;

    private static readonly CultureInfo Plain = CultureInfo.InvariantCulture;

    private static readonly Regex IsoInterval =
        Regexes.Of(@"^P(?:(-?\d+)Y)?(?:(-?\d+)M)?(?:(-?\d+)D)?T?(?:(-?\d+)H)?(?:(-?\d+)M)?(?:(.+)S)?$");

    private readonly string _mode =
        settings.OneOf("time.precision.mode", "adaptive", "adaptive_time_microseconds", "connect");

    private readonly bool _hasIntervalTexts =
        settings.OneOf("interval.handling.mode", "numeric", "string") == "string";

    /// <summary>Returns null for other types.</summary>
    public ColumnFormat? Of(ColumnType type)
    {
        var digits = type.Modifier < 0 ? 6 : type.Modifier;
        var (family, hasMs) = _mode == "connect" ? (OfConnect, true) : (Own, digits <= 3);
        var (small, large, text) = (ConnectSchema.Int, ConnectSchema.Long, ConnectSchema.Text);
        return type.Name switch
        {
            "date" => new(small.Named($"{family}Date"), Epoch, static one => Day(one)),
            "time" when hasMs && _mode != "adaptive_time_microseconds" =>
                new(small.Named($"{family}Time"), "00:00", static one => OfDay(one) / 1_000),
            "time" => new(large.Named($"{Own}MicroTime"), "00:00", static one => OfDay(one)),
            "timestamp" when hasMs => new(large.Named($"{family}Timestamp"), Epoch, static one => Ms(one)),
            "timestamp" => new(large.Named($"{Own}MicroTimestamp"), Epoch, static one => Microseconds(one)),
            "timestamptz" => new(text.Named($"{Own}ZonedTimestamp"), Epoch, one => Zoned(one, digits)),
            "timetz" => new(text.Named($"{Own}ZonedTime"), "00:00", static one =>
                Parse($"{Epoch} {one}").ToString("HH:mm:ss.FFFFFF'Z'", Plain)),
            "interval" when _hasIntervalTexts => new(text.Named($"{Own}Interval"), "P", IntervalText),
            "interval" => new(large.Named($"{Own}MicroDuration"), "P", static one => Duration(one)),
            _ => null,
        };
    }

    private static DateTime Parse(string text) =>
        DateTime.Parse(text, Plain, DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal);

    private static long Day(string text) => text switch
    {
        "infinity" => LatestDay,
        "-infinity" => LatestDay + 1,
        _ => (Parse(text) - DateTime.UnixEpoch).Days,
    };

    private static long OfDay(string text) =>
        text == "24:00:00" ? TimeSpan.MicrosecondsPerDay : Microseconds($"{Epoch} {text}");

    private static long Microseconds(string text) => text switch
    {
        "infinity" => Latest,
        "-infinity" => Earliest,
        _ => (Parse(text) - DateTime.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond,
    };

    private static long Ms(string text) => (long)Math.Floor(Microseconds(text) / 1_000m);

    private static string Zoned(string text, int digits) => text is "infinity" or "-infinity"
        ? text
        : Parse(text).ToString($"yyyy-MM-dd'T'HH:mm:ss.{new string('f', digits)}".TrimEnd('.'), Plain) + "Z";

    private static string[] PartsOf(string interval) => IsoInterval.Match(interval) is { Success: true } match
        ? [.. match.Groups.Values.Skip(1).Select(static one => one.Success ? one.Value : "0")]
        : throw new FormatException("The interval is not finite.");

    private static string IntervalText(string text) =>
        "P" + string.Concat(PartsOf(text).Zip(["Y", "M", "DT", "H", "M", "S"], string.Concat));

    private static long Duration(string text)
    {
        var parts = Array.ConvertAll(PartsOf(text), static one => double.Parse(one, Plain));
        var days = (((parts[0] * 12) + parts[1]) * DaysPerMonth) + parts[2];
        var minutes = (((days * 24) + parts[3]) * 60) + parts[4];
        return (long)(((minutes * 60) + parts[5]) * 1e6);
    }
}
