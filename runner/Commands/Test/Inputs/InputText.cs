using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.Unicode;
using Testbed.Operations;
using Testbed.Runner.Commands.Records;
using Testbed.Testing.Common;
using Testbed.Testing.Processes.Setup;

namespace Testbed.Runner.Commands.Test;

/// <summary>Decides whether the records of a file are its lines or its JSON values.</summary>
/// <param name="warn">Gets a sentence if the user may have meant other records.</param>
internal sealed class InputText(Action<string> warn)
{
    /// <summary>Whether a key or headers stand before each value.</summary>
    public bool HasSeparators { get; init; }

    /// <summary>Whether the file's name says that it is one JSON document.</summary>
    public bool IsJson { get; init; }

    /// <summary>Whether an array cannot be a record.</summary>
    public bool HasOnlyObjects { get; init; }

    public static bool IsJsonFile(string path) => path.EndsWith(".json", StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns the records with their lines in the file, but without their numbers.</summary>
    /// <exception cref="CommandException">The file is broken.</exception>
    public List<InputLine> RecordsOf(List<ReadOnlyMemory<byte>> all)
    {
        var lines = WithoutFence(
        [
            .. (all is [var only] && IsText(only.Span) ? SplitAtReturns(only) : all)
                .Select(static (it, index) => new InputLine(0, index + 1, it))
                .Where(static it => !JsonInput.Trimmed(it).IsEmpty),
        ]);
        if (JsonInput.SpansLines(lines))
        {
            return HasSeparators
                ? throw new CommandException("its JSON spans several lines, but a separator for keys or "
                    + "headers needs one record on each line. Give the keys with --input-json.")
                : ValuesOf(lines);
        }
        if (!HasSeparators && lines is [var line] && JsonInput.IsArray(line))
        {
            return RecordsOfArray(lines);
        }
        WarnOfOddLines(lines);
        return lines;
    }

    private static bool IsText(ReadOnlySpan<byte> bytes) => Utf8.IsValid(bytes)
        && !bytes.ContainsAnyInRange((byte)0, (byte)8) && !bytes.ContainsAnyInRange((byte)14, (byte)26);

    private static List<ReadOnlyMemory<byte>> SplitAtReturns(ReadOnlyMemory<byte> text)
    {
        var lines = new List<ReadOnlyMemory<byte>>();
        foreach (var range in text.Span.Split((byte)'\r'))
        {
            lines.Add(text[range]);
        }
        return lines;
    }

    private List<InputLine> WithoutFence(List<InputLine> lines)
    {
        var fences = lines.FindAll(static it => JsonInput.Trimmed(it).StartsWith("```"u8));
        if (fences is [var start, var end] && start == lines[0] && end == lines[^1])
        {
            return lines[1..^1];
        }
        if (fences is [var first, ..])
        {
            var words = $"line {first.InFile} is a Markdown fence";
            if (JsonInput.Trimmed(first).StartsWith("```json"u8))
            {
                throw new CommandException($"{words}. Delete the fences and the text around them.");
            }
            warn($"{words}, and is sent as a record.");
        }
        return lines;
    }

    /// <summary>An array on a single line is also a valid file of JSON lines, with one batch.</summary>
    private List<InputLine> RecordsOfArray(List<InputLine> lines)
    {
        if (HasOnlyObjects)
        {
            return JsonInput.Records(lines);
        }
        warn(IsJson
            ? "each item of its array is a record. To send the array as one record, name the file *.jsonl."
            : "its only line is an array, which is one record. To send each item, name the file *.json.");
        return IsJson ? JsonInput.Records(lines) : lines;
    }

    private List<InputLine> ValuesOf(List<InputLine> lines)
    {
        var records = JsonInput.Records(lines);
        WarnOfWrapper(records);
        return records;
    }

    private void WarnOfWrapper(List<InputLine> records)
    {
        if (!HasOnlyObjects && records is [var only] && JsonInput.ListInside(only) is { } name)
        {
            warn($"the whole file is one record. If the items of \"{name}\" are the records, "
                + "keep only that array.");
        }
    }

    private void WarnOfOddLines(List<InputLine> lines)
    {
        if (lines.FindIndex(static it => !IsText(it.Bytes.Span)) is >= 0 and var index)
        {
            warn($"line {lines[index].InFile} is not UTF-8 text, and is sent as it is. Save text as UTF-8. "
                + "For binary records, give a folder with one file for each.");
            return;
        }
        var objectCount = lines.Count(static it => JsonInput.Trimmed(it) is [(byte)'{', ..]);
        if (HasSeparators || 2 * objectCount < lines.Count)
        {
            return;
        }
        var broken = lines.Where(static it => !JsonInput.IsWhole(it)).Select(static it => $"{it.InFile}");
        if (broken.ToList() is [_, ..] numbers)
        {
            warn(numbers is [var one]
                ? $"line {one} is not a JSON object, and is sent as it is."
                : $"lines {CallWords.Some(numbers)} are not JSON objects, and are sent as they are.");
        }
        WarnOfWrapper(lines);
    }
}
