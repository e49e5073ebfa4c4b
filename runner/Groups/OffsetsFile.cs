using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Numerics;
using Microsoft.VisualBasic.FileIO;
using Testbed.Foundation;

namespace Testbed.Runner;

/// <summary>
/// The CSV format of --export and --from-file: `topic,partition,offset`. With several groups, each line
/// starts with the group id. Fields may be quoted, as in files from Kafka's tool.
/// </summary>
internal static class OffsetsFile
{
    private const int FieldCountMin = 3;

    /// <summary>
    /// Reads one group's offsets. Throws <see cref="CommandException"/> if the file is unreadable or invalid.
    /// </summary>
    public static SortedDictionary<TopicPartition, Offset> Read(string path, string group)
    {
        var offsets = new SortedDictionary<TopicPartition, Offset>();
        var number = 0;
        foreach (var line in Lines(path))
        {
            number++;
            if (string.IsNullOrWhiteSpace(line))
            {
                continue;
            }
            var fields = Fields(path, number, line);
            long offset = 0;
            var isGood = fields.Length is FieldCountMin or FieldCountMin + 1;
            if (!isGood || !TryNumber(fields[^2], out int partition) || !TryNumber(fields[^1], out offset))
            {
                throw new CommandException(
                    $"--from-file {path}: line {number} does not have the form "
                        + "[group,]topic,partition,offset");
            }
            if (fields.Length == FieldCountMin || fields[0] == group)
            {
                offsets[new TopicPartition(fields[^3], partition)] = new Offset(offset);
            }
        }
        return offsets;
    }

    public static string Write(string? group, TopicPartition partition, Offset offset) =>
        $"{(group is null ? "" : $"{Quoted(group)},")}{partition.Topic},{partition.Partition},{offset}";

    /// <summary>Quotes a group id if needed, because it may contain any character.</summary>
    private static string Quoted(string word) => word.AsSpan().ContainsAny(",\" ")
        ? $"\"{word.Replace("\"", "\"\"", StringComparison.Ordinal)}\""
        : word;

    private static bool TryNumber<T>(string text, out T number)
        where T : struct, IBinaryInteger<T> =>
        T.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);

    private static string[] Fields(string path, int number, string line)
    {
        using var parser = new TextFieldParser(new StringReader(line)) { Delimiters = [","] };
        try
        {
            return parser.ReadFields()!;
        }
        catch (MalformedLineException)
        {
            throw new CommandException($"--from-file {path}: the quotes in line {number} do not match");
        }
    }

    private static string[] Lines(string path)
    {
        try
        {
            return TextFile.Read(path).ReplaceLineEndings("\n").Split('\n');
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new CommandException($"--from-file {path}: {error.Message}");
        }
    }
}
