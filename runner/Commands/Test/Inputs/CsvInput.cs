using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.Json;
using CsvHelper;
using Testbed.Node.Settings;
using Testbed.Operations;
using Testbed.Operations.Text;
using Testbed.Testing.Processes.Setup;

namespace Testbed.Runner.Commands.Test;

/// <summary>Turns each row of a CSV file into a JSON object with the names of its heading.</summary>
internal static class CsvInput
{
    /// <summary>If none fits, the first wins, because texts and numbers often have a comma.</summary>
    private static readonly OrderedDictionary<char, string> Delimiters =
        new() { ['\t'] = "tabs", [';'] = "semicolons", [','] = "commas" };

    public static bool IsCsvFile(string path) =>
        Path.GetExtension(path).ToLowerInvariant() is ".csv" or ".tsv";

    /// <summary>Returns the records with their lines in the file, but without their numbers.</summary>
    /// <exception cref="CommandException">The file is broken.</exception>
    public static List<InputLine> RecordsOf(string path, string text)
    {
        if (UndecodedText.InText(text) is { } mistake)
        {
            throw new CommandException(mistake);
        }
        var rows = RowsOf(text, DelimiterOf(path, text));
        if (rows.Find(static row => row.IsBroken) is { } broken)
        {
            throw new CommandException($"the quotes of the row in line {broken.Line} do not match. Put such "
                + "a field in quotes, and double each quote inside it.");
        }
        if (rows is [])
        {
            return [];
        }
        var names = NamesOf(rows[0]);
        return [.. rows.Skip(1).Select(row => new InputLine(0, row.Line, ObjectOf(names, row)))];
    }

    private static char DelimiterOf(string path, string text)
    {
        if (text is ['s', 'e', 'p', '=', not ('\r' or '\n' or '"') and var named, '\r' or '\n', ..])
        {
            return named;
        }
        if (path.EndsWith(".tsv", StringComparison.OrdinalIgnoreCase))
        {
            return '\t';
        }
        var readings = Delimiters.Keys.ToDictionary(static it => it, it => RowsOf(text, it));
        var fitting = Delimiters.Keys.Where(it => Fitness(readings[it]) is (true, true, _)).ToList();

        // Commas that all have a blank after them belong to names such as "Price, EUR".
        if (fitting is [var other, .., ','] && readings[other][0].Fields.SelectMany(
                static name => name.Split(',').Skip(1)).All(static rest => rest.StartsWith(' ')))
        {
            fitting.Remove(',');
        }
        return fitting switch
        {
            [] => Delimiters.Keys.MaxBy(it => Fitness(readings[it])),
            [var only] => only,
            _ => throw new CommandException(
                $"its delimiters may be {string.Join(" or ", fitting.Select(static it => Delimiters[it]))}. "
                    + "Add the first line 'sep=;' or 'sep=,', or name a file with tabs *.tsv."),
        };
    }

    /// <summary>The right delimiter splits the heading, and gives each row as many fields.</summary>
    private static (bool, bool, int) Fitness(List<Row> rows) => rows is [var heading, ..]
        ? (heading is { IsBroken: false, Fields.Length: > 1 },
            rows.TrueForAll(row => !row.IsBroken && row.Fields.Length == heading.Fields.Length),
            heading.Fields.Length)
        : default;

    /// <summary>Leaves out empty rows, and the line with which a spreadsheet names its delimiter.</summary>
    private static List<Row> RowsOf(string text, char delimiter)
    {
        var isBroken = false;
        var options = new CsvReaderOptions
        {
            Separator = delimiter,
            HasHeader = false,
            TrimWhitespace = true,
            TrackLineNumbers = true,

            // A quote inside a field is text, as in 5" disk. It may hide a later one that is never closed.
            OnMalformedRecord = found => isBroken = found.Reason != CsvMalformedReason.StrayQuote
                || found.RawRecord.AsSpan().ContainsAny('\r', '\n'),
        };
        using var reader = CsvReader.FromText(text, options);
        var rows = new List<Row>();
        for (; reader.Read(); isBroken = false)
        {
            var (line, fields) = ((int)reader.LineNumber, reader.Current.ToArray());
            var isNote = line == 1 && fields[0].StartsWith("sep=", StringComparison.Ordinal);
            if (!isNote && Array.Exists(fields, static field => field is not ""))
            {
                rows.Add(new(line, fields, isBroken));
            }
        }
        return rows;
    }

    /// <summary>A spreadsheet may pad all rows with empty fields.</summary>
    private static string[] NamesOf(Row heading)
    {
        var names = heading.Fields[..(Array.FindLastIndex(heading.Fields, static it => it is not "") + 1)];
        if (Array.IndexOf(names, "") is >= 0 and var index)
        {
            throw new CommandException($"column {index + 1} has no name in the heading, line {heading.Line}. "
                + "Name it or remove it. With pandas, save the file with index=False.");
        }
        return names.CountBy(static it => it).FirstOrDefault(static it => it.Value > 1).Key is { } twice
            ? throw new CommandException($"the heading in line {heading.Line} has '{twice}' twice. If the "
                + "file has no heading, add one.")
            : names;
    }

    private static byte[] ObjectOf(string[] names, Row row)
    {
        if (row.Fields.Length < names.Length || row.Fields.Skip(names.Length).Any(static it => it is not ""))
        {
            throw new CommandException($"line {row.Line} has {row.Fields.Length} fields, but the heading has "
                + $"{names.Length}. Put a field in quotes if it has a delimiter or a line break.");
        }
        var members = new OrderedDictionary<string, string>(names.Zip(row.Fields, KeyValuePair.Create));
        return JsonSerializer.SerializeToUtf8Bytes(members, JsonStyle.Objects);
    }

    private sealed record Row(int Line, string[] Fields, bool IsBroken);
}
