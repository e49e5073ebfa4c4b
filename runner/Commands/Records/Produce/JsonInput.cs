using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Testbed.Operations;
using Testbed.Schemas;
using Testbed.Testing.Processes.Setup;

namespace Testbed.Runner.Commands.Records;

/// <summary>Finds the records in a JSON array, or in a series of pretty-printed values.</summary>
internal static class JsonInput
{
    private const int DepthMax = FormatLimits.RecordNestingMax + 2;

    /// <summary>Matches a line of only brackets, a member, and an item with its comma.</summary>
    private static readonly Regex Fragment = new(
        """^(?:[\[\]{}][\[\]{},\s]*$|["'][^"']*["']\s*:|[\[{].*[\]}],$)""", RegexOptions.NonBacktracking);

    public static ReadOnlySpan<byte> Trimmed(InputLine line) => line.Bytes.Span.Trim(" \t\r"u8);

    /// <summary>Whether the line is exactly one object or array.</summary>
    public static bool IsWhole(InputLine line) => Parse(line) is not null;

    public static bool IsArray(InputLine line) => Parse(line) is { ValueKind: JsonValueKind.Array };

    /// <summary>Returns the name of a member that has several objects, or null.</summary>
    public static string? ListInside(InputLine line) => Parse(line) is { ValueKind: JsonValueKind.Object } all
        ? all.EnumerateObject()
            .Where(static it => it.Value.ValueKind == JsonValueKind.Array && it.Value.GetArrayLength() > 1)
            .Where(static it => it.Value[0].ValueKind == JsonValueKind.Object)
            .Select(static it => it.ToString().Split('"')[1])    // Name throws at a wrong escape
            .FirstOrDefault()
        : null;

    /// <summary>
    /// Whether the text is meant as JSON with values of several lines. In broken text the majority of the
    /// lines decides, because a file of JSON lines may have malformed records on purpose.
    /// </summary>
    public static bool SpansLines(List<InputLine> lines)
    {
        if (!lines.Exists(Opens))
        {
            return false;
        }
        try
        {
            var text = Join(lines);
            return Values(text, depth: 0).Exists(it => text.AsSpan(it).Contains((byte)'\n'));
        }
        catch (JsonException)
        {
            var parts = lines.FindAll(static it => !IsWhole(it));
            var fragments = parts.Count(static it => Fragment.IsMatch(Encoding.UTF8.GetString(Trimmed(it))));
            var others = lines.Count - (Opens(lines[0]) ? parts.Count : fragments);
            return fragments > Math.Max(1, others)
                || (Trimmed(lines[0]) is [(byte)'['] && Trimmed(lines[^1]) is [(byte)']']);
        }
    }

    /// <summary>Returns the items of a single array, or else the values. Each is on one line.</summary>
    /// <exception cref="CommandException">The text is not valid JSON, or an empty array.</exception>
    public static List<InputLine> Records(List<InputLine> lines)
    {
        var text = Join(lines);
        List<Range> values;
        try
        {
            values = Values(text, depth: 0);
            values = values is [var only] && text[only.Start] == '[' ? Values(text, depth: 1) : values;
        }
        catch (JsonException error)
        {
            var line = lines[(int)Math.Min(error.LineNumber ?? 0, lines.Count - 1)].InFile;
            throw new CommandException($"its JSON is broken in line {line}: {SchemaJson.Reason(error)}. "
                + "To send a malformed record on purpose, put each record on one line.");
        }
        var (records, index, position) = (new List<InputLine>(), 0, Index.Start);
        foreach (var value in values)
        {
            index += text.AsSpan(position..value.Start).Count((byte)'\n');
            position = value.Start;
            records.Add(lines[index] with { Bytes = Compact(text.AsSpan(value)) });
        }
        return records is [] ? throw new CommandException("its array is empty.") : records;
    }

    private static bool Opens(InputLine line) => Trimmed(line) is [(byte)'{' or (byte)'[', ..];

    private static JsonElement? Parse(InputLine line)
    {
        try
        {
            return Opens(line) ? JsonElement.Parse(line.Bytes.Span, new() { MaxDepth = DepthMax }) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static byte[] Join(List<InputLine> lines)
    {
        using var text = new MemoryStream();
        foreach (var line in lines)
        {
            text.Write(line.Bytes.Span);
            text.WriteByte((byte)'\n');
        }
        return text.ToArray();
    }

    private static List<Range> Values(byte[] text, int depth)
    {
        var options = new JsonReaderOptions { AllowMultipleValues = true, MaxDepth = DepthMax };
        var reader = new Utf8JsonReader(text, options);
        var values = new List<Range>();
        while (reader.Read())
        {
            if (reader.CurrentDepth == depth)
            {
                var start = (int)reader.TokenStartIndex;
                reader.Skip();
                values.Add(start..(int)reader.BytesConsumed);
            }
        }
        return values;
    }

    /// <summary>Removes the space between tokens. A JSON writer would also change the escapes.</summary>
    private static byte[] Compact(ReadOnlySpan<byte> json)
    {
        var (kept, isInString, isEscaped) = (new List<byte>(json.Length), false, false);
        foreach (var next in json)
        {
            if (isInString || next > ' ')
            {
                kept.Add(next);
            }
            isInString ^= next == '"' && !isEscaped;
            isEscaped = next == '\\' && !isEscaped;
        }
        return [.. kept];
    }
}
