using System;
using System.Globalization;
using System.Linq;

namespace Testbed.Testing.Simulation;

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
        _ => text,
    };

    /// <summary>Converts the only column, or passes the columns in order to a constructor.</summary>
    public static T ToObject<T>(object?[] row)
    {
        var type = Nullable.GetUnderlyingType(typeof(T)) ?? typeof(T);
        var isValue = Type.GetTypeCode(type) != TypeCode.Object || type == typeof(DateTimeOffset)
            || row is [null] || (row is [var only] && type.IsInstanceOfType(only));
        if (isValue && row.Length == 1)
        {
            return (T)To(typeof(T), row[0])!;
        }
        var constructor =
            type.GetConstructors().FirstOrDefault(one => one.GetParameters().Length == row.Length);
        if (isValue || constructor is null)
        {
            throw new InvalidCastException(
                $"The query has {CallWords.Count(row.Length, "column")}, which do not fit {type.Name}. Give "
                + "it a tuple or a record with as many members.");
        }
        var arguments =
            constructor.GetParameters().Zip(row, static (to, value) => To(to.ParameterType, value));
        return (T)constructor.Invoke([.. arguments]);
    }

    private static object? To(Type type, object? value)
    {
        var plain = Nullable.GetUnderlyingType(type) ?? type;
        return value switch
        {
            null when plain == type && type.IsValueType => throw new InvalidCastException(
                $"The query has returned NULL, which is no {type.Name}. Ask for {type.Name}? instead."),
            null => null,
            _ when plain.IsInstanceOfType(value) => value,
            _ when plain.IsEnum => Enum.Parse(plain, $"{value}", ignoreCase: true),
            _ when plain == typeof(string) => Convert.ToString(value, Plain),
            DateTime time when plain == typeof(DateTimeOffset) => new DateTimeOffset(time, TimeSpan.Zero),
            _ => Convert.ChangeType(value, plain, Plain),
        };
    }
}
