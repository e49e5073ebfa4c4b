using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;
using Testbed.Node.Settings;
using Testbed.Operations;
using Testbed.Testing.Common;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace Testbed.Runner.Commands.Test;

/// <summary>
/// Reads the nodes of a YAML file as plain text, so that 010 and no stay as they were written. Each mistake
/// gets its line.
/// </summary>
/// <param name="path">The file's name in messages.</param>
internal sealed class YamlValues(string path)
{
    private const string MergeKey = "<<";

    private static readonly Regex Variable =
        new(@"\$(?<escape>\$)?\{(?<name>\w+)(?::-(?<default>[^}]*))?\}", RegexOptions.NonBacktracking);

    private static readonly Regex LeadingBrace =
        new(@"(?::|^\s*-)\s+\{[\w.]+\}\S", RegexOptions.NonBacktracking);

    public static bool IsEmpty(YamlNode node) =>
        node is YamlScalarNode { Style: ScalarStyle.Plain, Value: null or "" };

    public static bool IsPlaceholder(YamlNode node) =>
        node is YamlMappingNode { Style: MappingStyle.Flow, Children: [var only] }
        && IsEmpty(only.Value);

    public CommandException Mistake(long line, string message) =>
        CommandException.NothingRun($"{path}, line {line}: {message}");

    public CommandException Mistake(YamlNode node, string message) => Mistake(node.Start.Line, message);

    /// <exception cref="CommandException">The text is no YAML with one document.</exception>
    public YamlNode Parse(string text)
    {
        if (text.Contains('\0'))
        {
            throw CommandException.NothingRun($"{path}: {UndecodedText.InText(text)}");
        }
        var stream = new YamlStream();
        var parser = new Parser(new StringReader(text));
        try
        {
            stream.Load(parser);
        }
        catch (AnchorNotFoundException)
        {
            // The library's message has the name, which may be a password.
            throw Mistake(
                LineOfUnknownAlias(text),
                "no anchor has the name after the *. If that is text, put the value in quotes.");
        }
        catch (Exception error) when (error is YamlException or InvalidOperationException)
        {
            var line = (error as YamlException)?.Start.Line ?? parser.Current?.End.Line ?? 1;
            var lines = text.Split('\n');

            // For a tab, the parser blames the line in which the mapping or value before it has begun.
            var readCount = (int)Math.Max(line, parser.Current?.End.Line ?? 1);
            var tab = Array.FindIndex(lines, Math.Min((int)line - 1, lines.Length), IsIndentedWithTab);
            var isNext = tab >= 0
                && lines.Take(tab).Skip(readCount).All(static it => it.Trim() is "" or ['#', ..]);
            line = isNext && error.GetType() != typeof(YamlException) ? tab + 1 : line;
            var source = lines.ElementAtOrDefault((int)line - 1) ?? "";
            throw Mistake(line, $"{error.Message.TrimEnd('.')}. {AdviceFor(error, source)}");
        }
        return stream.Documents switch
        {
            [] => new YamlMappingNode(),
            [var only] => only.RootNode,
            _ =>
                throw Mistake(stream.Documents[1].RootNode, "a second document begins here. Remove the ---."),
        };
    }

    /// <summary>Returns the entries of a mapping, after those that it merges with &lt;&lt;.</summary>
    /// <param name="node">The mapping.</param>
    /// <param name="expected">The message if it is none.</param>
    public List<(YamlNode Key, YamlNode Value)> EntriesOf(YamlNode node, string expected)
    {
        if (node is not YamlMappingNode mapping)
        {
            throw Mistake(node, expected);
        }
        var own = mapping.Children.Where(static entry => $"{entry.Key}" != MergeKey)
            .Select(static entry => (entry.Key, entry.Value))
            .ToList();
        var merged =
            from entry in mapping.Children
            where $"{entry.Key}" == MergeKey
            from source in ItemsOf(entry.Value)
            where source.Start.Index != node.Start.Index
            from inherited in EntriesOf(source, "<< needs the alias of a mapping.")
            select inherited;
        return [.. merged.ExceptBy(own.Select(static it => $"{it.Key}"), static it => $"{it.Key}"), .. own];
    }

    /// <summary>A single value counts as a list with one item.</summary>
    public static IEnumerable<YamlNode> ItemsOf(YamlNode node) =>
        node is YamlSequenceNode sequence ? sequence.Children : [node];

    /// <summary>YAML takes an unquoted {dir} for a mapping, but the user means the placeholder.</summary>
    public string TextOf(YamlNode node, string key) => node switch
    {
        YamlScalarNode scalar when UndecodedText.InValue(scalar.Value, node.Start.Line) is { } mistake =>
            throw CommandException.NothingRun($"{path}: {mistake}"),
        YamlScalarNode scalar => scalar.Value ?? "",
        YamlMappingNode mapping when IsPlaceholder(node) => $"{{{mapping.Children[0].Key}}}",
        YamlMappingNode => throw Mistake(node, $"{key} takes text. If that has a colon, put it in quotes."),
        _ => throw Mistake(node, $"{key} takes one value, and not a list."),
    };

    /// <summary>
    /// Replaces ${NAME} and ${NAME:-default} from the environment. $${NAME} stays as ${NAME}.
    /// </summary>
    public string Expand(string text, long line) => Variable.Replace(text, match =>
    {
        if (match.Groups["escape"].Success)
        {
            return match.Value[1..];
        }
        var name = match.Groups["name"].Value;
        var value = Environment.GetEnvironmentVariable(name);
        if (string.IsNullOrEmpty(value) && match.Groups["default"] is { Success: true } usual)
        {
            return usual.Value;
        }
        return value
            ?? throw Mistake(line, $"the variable {name} is not set. Set it, or write ${{{name}:-default}}.");
    });

    /// <summary>
    /// Like <see cref="Expand"/>, but leaves the work to the shell, so that a value is never read as a
    /// command. Between single quotes, a name that is neither set nor has a default may be meant for an inner
    /// shell.
    /// </summary>
    public static string ExpandForShell(string line) => Variable.Replace(line, match =>
    {
        if (match.Groups["escape"].Success)
        {
            return match.Value[1..];
        }
        var value = Environment.GetEnvironmentVariable(match.Groups["name"].Value);
        if (OperatingSystem.IsWindows())
        {
            return value is null && match.Groups["default"] is { Success: true } usual
                ? usual.Value
                : $"%{match.Groups["name"].Value}%";
        }
        var hasValue = value is not null || match.Groups["default"].Success;
        return hasValue && ShellLine.IsInSingleQuotes(line, match.Index)
            ? ShellLine.Variable(line, match.Index, match.Value)
            : match.Value;
    });

    /// <summary>Returns a text that <see cref="Expand"/> turns into this one.</summary>
    public static string Escape(string text) => Variable.Replace(text, static match => $"${match.Value}");

    /// <summary>The library resolves aliases at the end, when it no longer knows their lines.</summary>
    private static long LineOfUnknownAlias(string text)
    {
        var parser = new Parser(new StringReader(text));
        var anchors = new HashSet<AnchorName>();
        while (parser.MoveNext())
        {
            if (parser.Current is NodeEvent node)
            {
                anchors.Add(node.Anchor);
            }
            else if (parser.Current is AnchorAlias alias && !anchors.Contains(alias.Value))
            {
                return alias.Start.Line;
            }
        }
        return 1;
    }

    private static bool IsIndentedWithTab(string line) =>
        line.TrimStart(' ').StartsWith('\t') && line.Trim() is not ("" or ['#', ..]);

    private static string AdviceFor(Exception error, string line) => line switch
    {
        // Mistakes of syntax have types of their own, so only a repeated key is left.
        _ when error.GetType() == typeof(YamlException) =>
            "Write the key once, and give it a list of values. Each test needs its own name.",
        _ when IsIndentedWithTab(line) => "Indent with spaces, and not with tabs.",
        _ when LeadingBrace.IsMatch(line) => "Put a value that begins with a placeholder in quotes.",
        _ => "Check the indentation, and put values with : or * or # in quotes.",
    };
}
