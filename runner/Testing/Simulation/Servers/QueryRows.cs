using System;
using System.Globalization;
using System.Linq;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Converts the rows of a test's query to the type that the test asks for.</summary>
internal static class QueryRows
{
    private static readonly CultureInfo Plain = CultureInfo.InvariantCulture;

    /// <summary>Converts the only column, or passes the columns in order to a constructor.</summary>
    public static T ToObject<T>(object?[] row)
    {
        var type = Nullable.GetUnderlyingType(typeof(T)) ?? typeof(T);
        var isValue = Type.GetTypeCode(type) != TypeCode.Object || type == typeof(DateTimeOffset)
            || type == typeof(Guid) || type == typeof(TimeSpan) || type == typeof(TimeOnly) || type.IsArray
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
                $"{type.Name} does not fit a row with {CallWords.Count(row.Length, "column")}. Ask for a "
                + "tuple or a record with as many members.");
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
            _ => Change(value, plain),
        };
    }

    /// <summary>Refuses a conversion that would round a number.</summary>
    private static object Change(object value, Type type)
    {
        try
        {
            var changed = value is string text && type == typeof(TimeSpan)
                ? TimeSpan.Parse(text.Replace(" days ", ".").Replace(" day ", "."), Plain)
                : Convert.ChangeType(value, type, Plain);
            var isRounded = value is decimal or double or float && changed is not (decimal or double or float)
                && !value.Equals(Convert.ChangeType(changed, value.GetType(), Plain));
            return isRounded ? throw new OverflowException() : changed;
        }
        catch (Exception error) when (error is FormatException or InvalidCastException or OverflowException)
        {
            throw new InvalidCastException(
                $"The query has returned {CallWords.Short(Convert.ToString(value, Plain)!)}, which is no "
                    + $"{type.Name}. Convert it in SQL, as with unnest for an array, or ask for a string.",
                error);
        }
    }
}
