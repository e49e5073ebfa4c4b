using System;
using System.Collections;
using System.Globalization;
using System.Linq;
using System.Reflection;
using System.Runtime.CompilerServices;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Protocols;

/// <summary>Shows messages and stored values. The text of a record would lack its lists' items.</summary>
internal static class ValueWords
{
    private const int LengthMax = 120;
    private const int DepthMax = 4;
    private const int ItemsMax = 4;

    /// <summary>Returns the name by which faults tell messages apart.</summary>
    public static string TypeOf(object message) => message is Enum ? $"{message}" : NameOf(message.GetType());

    public static string Of(object? value) => CallWords.Short(Show(value, depth: 0), LengthMax);

    private static string NameOf(Type type) =>
        type.Name.IndexOf('`', StringComparison.Ordinal) is > 0 and var end ? type.Name[..end] : type.Name;

    private static string Show(object? value, int depth) => value switch
    {
        null => "null",
        string text => $"\"{text}\"",
        bool truth => truth ? "true" : "false",
        TimeSpan time => $"{(long)time.TotalMilliseconds} ms",
        DateTimeOffset time => time.ToString("HH:mm:ss.fff", CultureInfo.InvariantCulture),
        IFormattable plain => plain.ToString(null, CultureInfo.InvariantCulture),
        _ when depth == DepthMax => "...",
        IEnumerable items => ShowItems([.. items.Cast<object?>()], depth),
        ITuple tuple =>
            $"({CallWords.List(Enumerable.Range(0, tuple.Length).Select(at => Show(tuple[at], depth + 1)))})",
        _ => OwnText(value) ?? ShowFields(value, depth),
    };

    /// <summary>Shows the last items, because a log changes at its end.</summary>
    private static string ShowItems(object?[] items, int depth) =>
        $"[{(items.Length > ItemsMax ? $"{items.Length - ItemsMax} more, " : "")}"
        + $"{CallWords.List(items.TakeLast(ItemsMax).Select(one => Show(one, depth + 1)))}]";

    private static string? OwnText(object value) =>
        value.GetType().GetMethod(nameof(ToString), []) is { } method
        && method.DeclaringType != typeof(object) && method.DeclaringType != typeof(ValueType)
        && !method.IsDefined(typeof(CompilerGeneratedAttribute))
            ? value.ToString()
            : null;

    /// <summary>Reads fields, because a computed property may throw.</summary>
    private static string ShowFields(object value, int depth)
    {
        var fields = ValueCopies.FieldsOf(value.GetType());

        // The field of a property has the name "<Term>k__BackingField".
        var members = fields.Select(one => (depth > 0 ? "" : $"{one.Name.TrimStart('<').Split('>')[0]}: ")
            + Show(one.GetValue(value), depth + 1));
        return NameOf(value.GetType()) + (fields is [] ? "" : $"({CallWords.List(members)})");
    }
}
