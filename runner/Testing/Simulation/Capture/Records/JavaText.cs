using System;
using System.Globalization;
using System.Linq;
using System.Numerics;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>Writes values as Connect's StringConverter and SimpleHeaderConverter do.</summary>
internal static class JavaText
{
    /// <summary>Returns the result of Java's toString.</summary>
    public static string Of(ConnectValue value) => value.Content switch
    {
        object[] when value.Schema.Items is not null => $"[{string.Join(", ", value.Items.Select(Of))}]",
        object[] => "Struct{" + string.Join(',', value.Fields
            .Where(static one => one.Value.Content is not null)
            .Select(static one => $"{one.Name}={Of(one.Value)}")) + "}",
        byte[] => throw new NotSupportedException("StringConverter writes only a class name for bytes. "
            + "Use another converter, or set binary.handling.mode and decimal.handling.mode."),
        long when value.Schema.Name?.StartsWith("org.apache", StringComparison.Ordinal) == true =>
            throw new NotSupportedException("CaptureChanges writes the times of time.precision.mode=connect "
                + "only with JsonConverter. Use that converter or another mode."),
        var content => OfScalar(content),
    };

    public static string OfHeader(ConnectValue value) => value.Content switch
    {
        object[] when value.Schema.Items is not null => $"[{string.Join(',', value.Items.Select(Nested))}]",
        object[] => "{" + string.Join(',', value.Fields
            .Select(static one => $"{Quoted(one.Name)}:{Nested(one.Value.OrDefault())}")) + "}",
        byte[] bytes => Convert.ToBase64String(bytes),
        _ => Of(value),
    };

    public static string OfScalar(object? content) => content switch
    {
        null => "null",
        bool flag => flag ? "true" : "false",
        float or double => OfFloat(Convert.ToString(content, CultureInfo.InvariantCulture)!),
        _ => Convert.ToString(content, CultureInfo.InvariantCulture)!,
    };

    private static string Nested(ConnectValue value) =>
        value.Content is string or byte[] ? Quoted(OfHeader(value)) : OfHeader(value);

    private static string Quoted(string text) => $"\"{text.Replace("\\", "\\\\").Replace("\"", "\\\"")}\"";

    /// <summary>Java always writes a fraction, and an exponent outside 0.001 to 10,000,000.</summary>
    private static string OfFloat(string shortest)
    {
        var size = Math.Abs(double.Parse(shortest, CultureInfo.InvariantCulture));
        if (!double.IsFinite(size))
        {
            return shortest;
        }
        if (size is 0 or (>= 1e-3 and < 1e7))
        {
            return shortest.Contains('.') ? shortest : $"{shortest}.0";
        }
        var parts = shortest.Split('E');
        var number = ScaledNumber.Parse(parts[0], 0);
        var digits = $"{BigInteger.Abs(number.Unscaled)}";
        var exponent = digits.Length - 1 - number.Scale
            + (parts is [_, var given] ? int.Parse(given, CultureInfo.InvariantCulture) : 0);
        var fraction = digits[1..].TrimEnd('0').PadRight(1, '0');
        return $"{(number.Unscaled < 0 ? "-" : "")}{digits[0]}.{fraction}E{OfScalar(exponent)}";
    }
}
