using System;
using System.Globalization;
using System.Linq;
using Testbed.Node.Settings;

namespace Testbed.Node.Controller;

/// <summary>Checks the syntax of structured config values, such as listeners and durations.</summary>
internal static class ValueFormats
{
    private const string ByDuration = "by_duration:";

    /// <summary>
    /// Returns null if the value is well formed; otherwise a description of the expected format.
    /// </summary>
    /// <param name="name">The config name.</param>
    /// <param name="value">The new value, trimmed.</param>
    public static string? Problem(string name, string value)
    {
        var elements = value.Length == 0 ? [] : value.Split(',').Select(static one => one.Trim()).ToList();
        return name switch
        {
            "share.auto.offset.reset" when !IsOffsetReset(value) =>
                "allowed is earliest, latest or by_duration:DURATION, such as by_duration:PT1H",
            "listeners" when elements.Count == 0 || elements.Exists(static one =>
                Listener.TryParse(one) is null) => "a listener looks like PLAINTEXT://HOST:PORT",
            "listener.security.protocol.map" when elements.Count == 0 || !elements.TrueForAll(static one =>
                one.Split(':') is [{ Length: > 0 }, { Length: > 0 }]) =>
                "allowed is a list of NAME:PROTOCOL, such as PLAINTEXT:PLAINTEXT",
            "max.connections.per.ip.overrides" when !elements.TrueForAll(IsHostWithNumber) =>
                "allowed is a list of HOST:NUMBER, such as 10.0.0.7:100",
            "metric.reporters" or "cordoned.log.dirs" when elements.Contains("") =>
                "an element of the list is empty",
            _ => null,
        };
    }

    private static bool IsOffsetReset(string value) =>
        value is "earliest" or "latest"
        || (value.StartsWith(ByDuration, StringComparison.Ordinal) && IsDuration(value[ByDuration.Length..]));

    /// <summary>
    /// Checks HOST:NUMBER. Splits at the last colon, because an IPv6 address contains colons.
    /// </summary>
    private static bool IsHostWithNumber(string text)
    {
        var colon = text.LastIndexOf(':');
        return colon > 0
            && int.TryParse(text[(colon + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out _);
    }

    /// <summary>
    /// Checks an ISO 8601 duration as Java parses it: PnDTnHnMnS with at least one component. Negative
    /// durations are rejected, because the value is the age of a record.
    /// </summary>
    private static bool IsDuration(string text)
    {
        if (text is not ['P' or 'p', .. var rest])
        {
            return false;
        }
        var time = rest.IndexOfAny(['T', 't']);
        var days = time < 0 ? rest : rest[..time];
        return time < 0
            ? days.Length > 0 && HasUnits(days, "D")
            : HasUnits(days, "D") && time + 1 < rest.Length && HasUnits(rest[(time + 1)..], "HMS");
    }

    /// <summary>
    /// Checks a sequence of numbers with units, in the order of <paramref name="units"/>. Only seconds may
    /// have a fraction.
    /// </summary>
    private static bool HasUnits(string text, string units)
    {
        var next = 0;
        var start = 0;
        for (var i = 0; i < text.Length; i++)
        {
            if (char.IsAsciiDigit(text[i]) || text[i] is '.')
            {
                continue;
            }
            var unit = units.IndexOf(char.ToUpperInvariant(text[i]), next);
            var number = text[start..i];
            if (unit < 0 || !IsNumber(number, mayHaveFraction: units[unit] == 'S'))
            {
                return false;
            }
            (next, start) = (unit + 1, i + 1);
        }
        return start == text.Length;
    }

    private static bool IsNumber(string text, bool mayHaveFraction) =>
        text.Length > 0
        && char.IsAsciiDigit(text[0])
        && text.Count(static letter => letter == '.') <= (mayHaveFraction ? 1 : 0);
}
