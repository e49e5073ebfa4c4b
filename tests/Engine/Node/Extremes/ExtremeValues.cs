using System;
using System.Linq;
using System.Text;
using Testbed.Foundation;
using Testbed.Wire.Generator.Schema;

namespace Testbed.Tests.Engine.Node.Extremes;

/// <summary>Draws the lengths, counts, numbers and separators at which programs break.</summary>
internal sealed class ExtremeValues(Random random, int maxBytes)
{
    private static readonly int[] Lengths = [1, 200, 249, 250, 1_000, 10_000, 32_700, 32_767, 32_767, 32_767];

    private static readonly int[] Counts =
        [0, 2, 3, 100, 100, 1_000, 1_000, 1_001, 5_000, 10_000, 10_001, 30_000, 90_000, 1_000_000];

    private static readonly string[] Separators =
    [
        ":", ":", ",", ",", "=", ";", "/", "../", ".", "-", "_", " ", "*", "\\", "\"", "%", "{0}", "\n", "\0",
        "(", "[", "|", "0", "9", "0:0,", "a,", "é", "\uFFFD", "\U0001F600", "\u0130",
    ];

    private static readonly string[] Texts =
    [
        "", "-1", "0", "1", "2147483647", "2147483648", "-2147483648", "9223372036854775807",
        "-9223372036854775808", "1e999", "NaN", "__consumer_offsets", "__transaction_state",
        "__cluster_metadata", "(.*.*){1000}", "(a*)*b", "User:", "User:*", "<default>",
    ];

    private static readonly double[] Fractions =
        [0, -1, 0.5, double.Epsilon, double.MaxValue, double.NaN, double.PositiveInfinity, long.MaxValue];

    private readonly ExtremeBatches _batches = new(random, maxBytes);

    /// <summary>Returns a size in bytes. Most are small, because large requests take long to send.</summary>
    public int Size() => maxBytes / Pick([1, 4, 4, 20, 20, 20, 20, 100, 100, 100, 100, 100, 100, 1_000]);

    public int Count() => Pick(Counts);

    /// <summary>Returns the value for each index in a list: always the same one, or different ones.</summary>
    public Func<int, object?> Of(FieldSchema field, object? ordinary)
    {
        object value = field.Primitive switch
        {
            "string" => Text((string?)ordinary ?? ""),
            "bytes" =>
                Enumerable.Repeat(Pick<byte>([0, 1, 0x7F, 0xFF]), Pick([0, 1, 40_000, Size()])).ToArray(),
            "records" => _batches.Next(),
            "uuid" => new Uuid(Pick([0UL, ulong.MaxValue]), Pick([0UL, 1UL, 2UL, ulong.MaxValue])),
            "float64" => Pick(Fractions),
            _ => Number(Primitive.Find(field.Primitive!)!.Size),
        };
        var first = random.Next(1_000_000);
        return random.Next(2) == 0 ? _ => value : index => value switch
        {
            string { Length: > 20 } text => $"{text[..^10].TrimEnd('\uD83D')}{first + index:D10}",
            string text => $"{text}{first + index}",
            long number => unchecked(number - index),
            Uuid => new Uuid((ulong)first, (ulong)index),
            _ => value,
        };
    }

    public string Text(string ordinary)
    {
        var (separator, start) = (Pick(Separators), ordinary.Length < 100 ? ordinary : "");
        return random.Next(7) switch
        {
            0 or 1 => Pick(Texts),
            2 => Pick([start + separator, separator + start, start + separator + start]),
            3 => Filled(Pick([start, ""]), separator),
            4 => Filled(start + separator, Pick(["u", start + separator])),
            _ => Filled(start, "u"),
        };
    }

    public static string Describe(object? value) => value switch
    {
        null => "null",
        string text => $"'{Uri.EscapeDataString(text[..Math.Min(text.Length, 24)])}'({text.Length})",
        byte[] bytes => $"{bytes.Length} bytes",
        _ => $"{value}",
    };

    /// <summary>Repeats a filler until the text has an extreme size in UTF-8.</summary>
    private string Filled(string start, string filler)
    {
        var count = (Pick(Lengths) - Encoding.UTF8.GetByteCount(start)) / Encoding.UTF8.GetByteCount(filler);
        return start + new StringBuilder().Insert(0, filler, Math.Max(count, 0));
    }

    private long Number(int sizeBytes)
    {
        var max = long.MaxValue >> (64 - (8 * sizeBytes));
        return Pick([max, max, max - 1, max / 2, -max - 1, -max, -2, -1, 0, 1, 2, random.Next(40), Count()]);
    }

    private T Pick<T>(T[] choices) => choices[random.Next(choices.Length)];
}
