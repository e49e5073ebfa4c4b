using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;
using Testbed.Foundation;
using Testbed.Node.Settings;
using Testbed.Operations.Text;

namespace Testbed.Operations.Groups;

/// <summary>
/// The CSV format of --export and --from-file: `topic,partition,offset`. With several groups, each line
/// starts with the group id. A header row may name these columns in any order, among others.
/// </summary>
internal sealed class OffsetsFile
{
    private const int FieldCountMin = 3;
    private const string AnyGroup = "";

    private readonly string _path;
    private readonly char _delimiter;
    private readonly Dictionary<string, SortedDictionary<TopicPartition, Offset>> _groups = [];

    /// <summary>Throws <see cref="CommandException"/> if the file is unreadable or invalid.</summary>
    public OffsetsFile(string path)
    {
        _path = path;
        var lines = Lines();
        _delimiter = CsvRows.DelimiterOf(lines, FieldCountMin);
        var rows = CsvRows.Of(lines, _delimiter).Select(row => (
            row.Line,
            Fields: row.Fields ?? throw Mistake($"the quotes in line {row.Line} do not match"))).ToList();
        var titleCount = rows.FindIndex(static row => Header(row.Fields) is not null);
        var hasTitle = titleCount > 0 && rows.Take(titleCount)
            .All(row => row.Fields.Length < FieldCountMin || Number(row.Fields[^2]) is null);
        Columns? columns = null;
        foreach (var (line, fields) in rows.Skip(hasTitle ? titleCount : 0))
        {
            if (Header(fields) is { } header)
            {
                columns = header;
            }
            else
            {
                Add(line, fields, columns ??= WithoutHeader(fields));
            }
        }
    }

    /// <summary>The groups that the lines name; empty if there is no such column.</summary>
    public IEnumerable<string> Groups => _groups.Keys.Where(static group => group != AnyGroup);

    /// <summary>Returns null if no line is for the group.</summary>
    public SortedDictionary<TopicPartition, Offset>? Of(string group) =>
        _groups.GetValueOrDefault(group) ?? _groups.GetValueOrDefault(AnyGroup);

    public CommandException Mistake(string words) => new($"--from-file {_path}: {words}");

    public static string Write(string? group, TopicPartition partition, Offset offset) =>
        $"{(group is null ? "" : $"{Quoted(group)},")}{partition.Topic},{partition.Partition},{offset}";

    /// <summary>Quotes a group id if needed, because it may contain any character.</summary>
    private static string Quoted(string word) => word.AsSpan().ContainsAny(",\" ")
        ? $"\"{word.Replace("\"", "\"\"", StringComparison.Ordinal)}\""
        : word;

    private static Columns? Header(string[] fields)
    {
        var names = fields.Select(static it => string.Concat(it.ToLowerInvariant().Where(char.IsLetter)))
            .Select(static it => it.EndsWith("group", StringComparison.Ordinal) ? "group" : it).ToList();
        var columns = new Columns(
            Find("group", "groupid", "groupname", "consumergroupid"),
            Find("topic", "topicname"),
            Find("partition", "partitionid"),
            Find("newoffset", "offset", "currentoffset"),
            fields.Length);
        return columns is { Topic: >= 0, Partition: >= 0, Offset: >= 0 } ? columns : null;

        int Find(params string[] forms) =>
            forms.Select(form => names.IndexOf(form)).FirstOrDefault(static index => index >= 0, -1);
    }

    /// <summary>The first row decides, so that a stray delimiter cannot shift a later row's fields.</summary>
    private static Columns WithoutHeader(string[] fields)
    {
        var first = Array.FindIndex(fields, static field => field.Length > 0);
        var topic = fields.Length - first > FieldCountMin ? first + 1 : first;
        return new(topic > first ? first : -1, topic, topic + 1, topic + 2, topic + FieldCountMin);
    }

    private void Add(int line, string[] fields, Columns columns)
    {
        int[] read = [columns.Group, columns.Topic, columns.Partition, columns.Offset];
        if (UndecodedText.InValue(string.Concat(read.Select(Field)), line) is { } mistake)
        {
            throw Mistake(mistake);
        }
        if (fields.Length > columns.Count
            || Field(columns.Topic).Length == 0
            || (columns.Group >= 0 && Field(columns.Group).Length == 0)
            || Number(Field(columns.Partition)) is not (<= int.MaxValue and var index)
            || Number(Field(columns.Offset)) is not { } offset)
        {
            throw Mistake($"line {line} does not have the form {(columns.Group < 0 ? "" : "group,")}"
                + $"topic,partition,offset with plain whole numbers: {string.Join(_delimiter, fields)}");
        }
        var (group, partition) = (Field(columns.Group), new TopicPartition(Field(columns.Topic), (int)index));
        _groups.TryAdd(group, []);
        if (!_groups[group].TryAdd(partition, new Offset(offset))
            && _groups[group][partition].Value != offset)
        {
            throw Mistake($"line {line} gives {partition} a second offset; keep one");
        }

        string Field(int column) => fields.ElementAtOrDefault(column) ?? "";
    }

    /// <summary>
    /// Reads digits that may be grouped, or end with .0 or .00. Refuses 1.000, which is ambiguous, and 1E+11,
    /// which has lost digits. A comma is a decimal sign unless it is the delimiter.
    /// </summary>
    private long? Number(string text)
    {
        if (text.Split('E', 'e') is [[var first, '.' or ',', .. var rest], var power]
            && int.TryParse(power, CultureInfo.InvariantCulture, out var count)
            && rest.Length >= count && rest.TrimEnd('0').Length <= count)
        {
            text = first + rest[..count];    // 1.2345E+04 still has every digit
        }
        var grouping = _delimiter == ',' ? @"[\s',]" : @"[\s']";
        var whole = Regex.Match(
            text,
            $@"^\+?(?<whole>[0-9]+|[0-9]{{1,3}}({grouping}[0-9]{{3}})+)([.,]00?)?$",
            RegexOptions.ExplicitCapture,
            TimeSpan.FromSeconds(10)).Groups["whole"].Value;
        var digits = string.Concat(whole.Where(char.IsAsciiDigit));
        return long.TryParse(digits, CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    private string[] Lines()
    {
        try
        {
            var text = WholeInput.ReadText(_path).ReplaceLineEndings("\n").Replace("\n\uFEFF", "\n");
            return text.Contains('\0') ? throw Mistake(UndecodedText.InText(text)!) : text.Split('\n');
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw Mistake(error.Message);
        }
    }

    /// <summary>The indexes of the columns. The group's is -1 if it is missing.</summary>
    private sealed record Columns(int Group, int Topic, int Partition, int Offset, int Count);
}
