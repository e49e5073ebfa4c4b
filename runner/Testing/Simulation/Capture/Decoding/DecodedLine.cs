using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.RegularExpressions;
using Testbed.Foundation;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>Reads one change in the format of PostgreSQL's plugin test_decoding.</summary>
/// <remarks><code>
/// table public.t: UPDATE: old-key: id[integer]:1 new-tuple: id[integer]:2 "Name"[text]:'it''s'
/// table public.t, public.u: TRUNCATE: (no-flags)
/// </code></remarks>
internal sealed class DecodedLine
{
    public const string Start = "table ";

    private const string Name = """(?:"[^"]*")+|\w+""";
    private const string NewMark = " new-tuple:";

    private static readonly Regex Head = Regexes.Of(
        $@"^{Start}(?:(?<schema>{Name})\.(?<table>{Name})(?:, )?)+: (?<verb>\w+):(?<old> old-key:)?");

    private static readonly Regex Value =
        Regexes.Of($@"\G (?<name>{Name})\[(?<type>.+?)\]:(?:B?(?<quoted>(?:'[^']*')+)|(?<plain>\S+))");

    public DecodedLine(string line)
    {
        var head = Head.Match(line);
        Invariant.Assert(head.Success);
        Operation = Enum.Parse<RowOperation>(head.Groups["verb"].Value, ignoreCase: true);
        Tables = [.. Names("schema").Zip(Names("table"))];
        var at = head.Length;
        if (Operation == RowOperation.Delete)
        {
            Old = ReadRow(line, ref at);
        }
        else if (head.Groups["old"].Success)
        {
            Old = ReadRow(line, ref at);
            at += NewMark.Length;
        }
        New = ReadRow(line, ref at);
        Invariant.Assert(Operation == RowOperation.Truncate || line[at..] is "" or " (no-tuple-data)");

        IEnumerable<string> Names(string group) =>
            head.Groups[group].Captures.Select(static one => Unquote(one.Value));
    }

    public RowOperation Operation { get; }

    public IReadOnlyList<(string Schema, string Name)> Tables { get; }

    /// <summary>Lacks the columns that are null.</summary>
    public IReadOnlyList<DecodedValue>? Old { get; }

    public IReadOnlyList<DecodedValue>? New { get; }

    private static List<DecodedValue>? ReadRow(string line, ref int at)
    {
        List<DecodedValue> row = [];
        for (var match = Value.Match(line, at); match.Success; match = match.NextMatch())
        {
            var parts = match.Groups;
            var value = new DecodedValue(Unquote(parts["name"].Value), parts["type"].Value, null);
            row.Add(parts["plain"].Value switch
            {
                "null" => value,
                "unchanged-toast-datum" => value with { IsOmitted = true },
                "" => value with { Text = Unquote(parts["quoted"].Value) },
                var plain => value with { Text = plain },
            });
            at += match.Length;
        }
        return row.Count > 0 ? row : null;
    }

    private static string Unquote(string text) =>
        text[0] is ('"' or '\'') and var quote ? text[1..^1].Replace($"{quote}{quote}", $"{quote}") : text;
}
