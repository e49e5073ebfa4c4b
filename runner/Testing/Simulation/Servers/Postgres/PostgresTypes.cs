using System;
using System.Globalization;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>The numbers of PostgreSQL's common types, and their values in .NET.</summary>
internal static class PostgresTypes
{
    public const int Long = 20;
    public const int Short = 21;
    public const int Int = 23;
    public const int Text = 25;
    public const int Varchar = 1_043;
    public const int Uuid = 2_950;

    private const int Bool = 16;
    private const int Bytes = 17;
    private const int Float = 700;
    private const int Double = 701;
    private const int Date = 1_082;
    private const int Time = 1_083;
    private const int Timestamp = 1_114;
    private const int TimestampWithZone = 1_184;
    private const int Numeric = 1_700;

    private static readonly CultureInfo Plain = CultureInfo.InvariantCulture;

    /// <summary>Reads the server's text. A value that .NET's type cannot hold stays text.</summary>
    public static object? Parse(string? text, int type) => text is null ? null : type switch
    {
        Bool => text == "t",
        Bytes => Convert.FromHexString(text.AsSpan(2)),
        Short => short.Parse(text, Plain),
        Int => int.Parse(text, Plain),
        Long => long.Parse(text, Plain),
        Float => float.Parse(text, Plain),
        Double => double.Parse(text, Plain),
        Uuid => Guid.Parse(text),
        Numeric when decimal.TryParse(text, Plain, out var number) => number,
        Date when DateOnly.TryParse(text, Plain, out var date) => date,
        Timestamp or TimestampWithZone
            when DateTime.TryParse(text, Plain, DateTimeStyles.AdjustToUniversal, out var time) => time,
        Time when TimeOnly.TryParse(text, Plain, out var time) => time,
        _ => text,
    };
}
