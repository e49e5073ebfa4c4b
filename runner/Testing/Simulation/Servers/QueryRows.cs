using System;
using System.Globalization;
using System.Linq;

namespace Testbed.Testing.Simulation;

/// <summary>Converts the rows of a test's query to the type that the test asks for.</summary>
internal static class QueryRows
{
    private static readonly CultureInfo Plain = CultureInfo.InvariantCulture;

    /// <summary>Converts the only column, or passes the columns in order to a constructor.</summary>
    public static T ToObject<T>(object?[] row)
    {
        var type = Nullable.GetUnderlyingType(typeof(T)) ?? typeof(T);
        var isValue = Type.GetTypeCode(type) != TypeCode.Object || type == typeof(DateTimeOffset)
            || type == typeof(Guid) || row is [null] || (row is [var only] && type.IsInstanceOfType(only));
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
            string text when plain == typeof(DateTimeOffset) =>
                DateTimeOffset.Parse(text, Plain, DateTimeStyles.AssumeUniversal),
            string text when plain == typeof(Guid) => Guid.Parse(text),
            _ => Convert.ChangeType(value, plain, Plain),
        };
    }
}
