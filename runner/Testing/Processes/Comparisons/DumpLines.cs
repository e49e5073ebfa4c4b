using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Testbed.Client;
using Testbed.Foundation;

namespace Testbed.Testing.Processes.Comparisons;

/// <summary>Turns the output of --dump into records, as the clients of databases print it.</summary>
internal static class DumpLines
{
    /// <summary>The rules and the row count of a table, which change with its other rows.</summary>
    private static readonly Regex Frame = new(
        @"^(?:[-+=| ]{3,}|\(\d+ rows?\)|\d+ rows? in set.*)$", RegexOptions.NonBacktracking);

    private static readonly Regex SelectList =
        new(@"(?is)\bselect\s+(?<list>.+?)\s+from\b", RegexOptions.NonBacktracking);

    private static readonly Regex Brackets = new(@"\(.*?\)", RegexOptions.NonBacktracking);
    private static readonly char[] ColumnSeparators = ['|', '\t'];

    /// <summary>One JSON array gives a record for each item. Otherwise each line is a record.</summary>
    public static List<ComparedRecord> Read(string name, string text)
    {
        var lines = ResultFields.JsonOf(Encoding.UTF8.GetBytes(text)) switch
        {
            { ValueKind: JsonValueKind.Array } all => all.EnumerateArray().Select(OneLine),
            { } one => [OneLine(one)],
            null => text.Split('\n').Select(static it => it.Trim(' ', '\r')),
        };
        var rows = lines.Where(static it => it is not "" && !Frame.IsMatch(it));
        return [.. rows.Select((line, index) => RecordOf(name, index, line))];
    }

    /// <summary>Returns the cells with their names from the command's SELECT or from a heading.</summary>
    public static IEnumerable<(string Name, string Value)> NamedCells(
        string command, IEnumerable<ComparedRecord> records)
    {
        var rows = records.Select(static it => ColumnsOf(ResultFields.TextOf(it.Value))).ToList();
        var list = Brackets.Replace(SelectList.Match(command).Groups["list"].Value, "");
        var hasHeading = rows is [[_, _, ..] first, ..]
            && first.All(static cell => cell.All(static it => char.IsLetter(it) || it == '_'));
        string[] names = list is not "" && !list.Contains('*')
            ? [.. list.Split(',').Select(static it => it.Trim().Split()[^1].Split('.')[^1])]
            : hasHeading ? rows[0] : [];
        return rows.Where(row => row.Length == names.Length && !row.SequenceEqual(names))
            .SelectMany(row => names.Zip(row));
    }

    private static string[] ColumnsOf(string line) =>
        line.Split(ColumnSeparators, StringSplitOptions.TrimEntries);

    private static string OneLine(JsonElement json) =>
        string.Concat(json.GetRawText().Split('\n', StringSplitOptions.TrimEntries));

    private static ComparedRecord RecordOf(string name, int index, string line)
    {
        var bytes = Encoding.UTF8.GetBytes(line);
        var raw = new ConsumedRecord(new Offset(index), 0, default, null, bytes, []);
        var record = ComparedRecord.Of(new TopicPartition(name, 0), raw) with { Origin = RecordOrigin.Dump };
        var columns = ColumnsOf(line);
        if (columns.Length == 1 || ResultFields.JsonOf(bytes) is not null)
        {
            return record;
        }
        return record.With(columns.SelectMany(static (text, at) => FieldsOf($"value.column{at + 1}", text)));
    }

    private static IEnumerable<ComparedField> FieldsOf(string path, string column) =>
        ResultFields.JsonOf(Encoding.UTF8.GetBytes(column)) is { } json
            ? ResultFields.Of(path, json)
            : [new(path, column)];
}
