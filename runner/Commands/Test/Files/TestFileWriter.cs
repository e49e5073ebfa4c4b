using System;
using System.Collections.Generic;
using System.CommandLine;
using System.IO;
using System.Linq;
using System.Text.Json;
using System.Text.RegularExpressions;
using Testbed.Net;
using Testbed.Operations;
using Testbed.Operations.Text;
using Testbed.Runner.Commands.Flags;
using Testbed.Testing.Common;
using Testbed.Testing.Processes.Verdicts;

namespace Testbed.Runner.Commands.Test;

/// <summary>
/// Carries out --save. It appends text to the file, so that the user's comments and order stay as they are.
/// </summary>
internal sealed class TestFileWriter
{
    private const string Heading = """
        # `testbed test` runs these tests. Each key is a flag of `testbed test --help`.
        tests:

        """;

    private static readonly Regex PlainText =
        new(@"^[\w./][\w./=+@{}:-]*(?: [\w./=+@{}-]+)*$", RegexOptions.NonBacktracking);

    private static readonly Regex PlainWord = new(@"^[\w./=+@{}:,-]+$", RegexOptions.NonBacktracking);
    private readonly TestFlags _flags;
    private readonly ParseResult _typed;
    private readonly FileKeys _keys;
    private readonly string _name;
    private readonly string _path;
    private readonly TestSecrets _secrets;

    /// <summary>Checks before the test that the file can take it.</summary>
    /// <exception cref="CommandException">It cannot.</exception>
    public TestFileWriter(TestFlags flags, ParseResult typed, string name)
    {
        _flags = flags;
        _typed = typed;
        _secrets = TestSecrets.Named(flags, typed);
        _keys = new FileKeys(flags, typed.CommandResult.Command);
        _name = TestFlagValues.IsWord(name) ? name : throw Refusal("give the test a name with --name.");
        _path = TestFile.PathOf(flags, typed);
        if (Path.GetDirectoryName(Path.GetFullPath(_path)) != Environment.CurrentDirectory)
        {
            throw Refusal($"the paths in {_path} would start in another folder. Run the command there.");
        }
        if (TestFlags.GivenIn(typed).Exists(ReadsStandardInput))
        {
            throw Refusal("a file cannot name the standard input. Put the inputs into a file.");
        }
        _ = AdditionOf([]);
    }

    /// <summary>Returns the line for the user.</summary>
    /// <exception cref="CommandException">The file cannot be written.</exception>
    public string Write(IReadOnlyList<ProfileFact> facts)
    {
        try
        {
            var addition = AdditionOf(facts);

            // The old bytes stay, because a comment may be in any encoding.
            var bytes = File.Exists(_path) ? File.ReadAllBytes(_path) : [];
            using var reader = new StreamReader(new MemoryStream(bytes));
            reader.Peek();    // reads the byte-order mark
            PrivateFiles.Rewrite(_path, [.. bytes, .. reader.CurrentEncoding.GetBytes(addition)]);
        }
        catch (Exception error) when (PathCheck.IsAccessError(error))
        {
            throw Refusal($"cannot write {_path}: {error.Message}");
        }
        var secrets = _secrets.Variables.Count == 0
            ? ""
            : $" Secrets are left out, so set {CallWords.List(_secrets.Variables)} in the environment.";
        return $"Saved the test {_name} in {_path}. `testbed test` runs it.{secrets}";
    }

    private static CommandException Refusal(string reason) =>
        CommandException.NothingRun($"--save: {reason}");

    private bool ReadsStandardInput(GivenFlag flag) =>
        _flags.NamedFiles.Contains(flag.Option) && flag.Value.EndsWith("=-", StringComparison.Ordinal);

    /// <summary>JSON's strings are YAML too.</summary>
    private static string Quoted(string text) => text switch
    {
        _ when text.Any(static it => char.IsControl(it) || it is '\u2028' or '\u2029' or '\uFEFF') =>
            $"\"{JsonEncodedText.Encode(text, JsonStyle.Writing.Encoder)}\"",
        _ when PlainText.IsMatch(text) && !text.EndsWith(':') && !text.Contains(": ") => text,
        _ => $"'{text.Replace("'", "''")}'",
    };

    private string AdditionOf(IReadOnlyList<ProfileFact> facts)
    {
        var before = File.Exists(_path) ? TestFile.ReadText(_path) : "";
        var old = new TestFile(_flags, _typed, _path, before);
        if (old.Chosen.Exists(test => test.Name == _name))
        {
            throw Refusal($"{_path} has a test {_name} already. Remove it, or choose another with --name.");
        }
        var indent = new string(' ', old.Chosen.FirstOrDefault()?.Indent ?? 2);
        var body = KeyLines().Concat(LearnedComments.Of(facts)).Select(line => $"{indent}{indent}{line}\n");
        var lineEnd = before is "" || before.EndsWith('\n') ? "" : "\n";
        var heading = $"\n{before}".Contains($"\n{FileKeys.Tests}:") ? "" : Heading;
        var addition = $"{lineEnd}{heading}{indent}{_name}:\n{string.Concat(body)}";
        addition = addition.ReplaceLineEndings(before.Contains("\r\n") ? "\r\n" : "\n");
        return Fits(before + addition)
            ? addition
            : throw Refusal($"a test cannot be appended to {_path}. Move the key tests to its end.");
    }

    private bool Fits(string text)
    {
        try
        {
            return new TestFile(_flags, _typed, _path, text).Chosen.Exists(test => test.Name == _name);
        }
        catch (CommandException)
        {
            return false;
        }
    }

    private IEnumerable<string> KeyLines()
    {
        var command = _typed.GetRequiredValue(_flags.Service);
        var words = command.Select((it, at) => ShellLine.IsAt(command, at) && !OperatingSystem.IsWindows()
                ? ForShell(it, TestSecrets.InCommand(command, at), YamlValues.Escape)
                : WithVariables(it, TestSecrets.InCommand(command, at)))
            .ToList();
        if (words.TrueForAll(PlainWord.IsMatch))
        {
            yield return $"{FileKeys.Command}: {Quoted(string.Join(' ', command))}";
        }
        else
        {
            yield return $"{FileKeys.Command}:";
            foreach (var word in words)
            {
                yield return $"  - {Quoted(word)}";
            }
        }
        Option[] dropped = [_flags.Name, _flags.File, _flags.Save, _flags.Json, _flags.JUnit];
        var given = TestFlags.GivenIn(_typed).Where(flag => !dropped.Contains(flag.Option));
        foreach (var line in given.GroupBy(static flag => flag.Option).SelectMany(LinesOf))
        {
            yield return line;
        }
    }

    private IEnumerable<string> LinesOf(IGrouping<Option, GivenFlag> flags)
    {
        var key = FileKeys.NameOf(flags.Key);
        var values = flags.Select(TextOf).ToList();
        var pairs = values.ConvertAll(value => PairOf(flags.Key, value));
        if (pairs.Contains(null))
        {
            return values is [var only]
                ? [$"{key}: {Quoted(only)}"]
                : [$"{key}:", .. values.Select(static value => $"  - {Quoted(value)}")];
        }

        // A mapping cannot have a name twice, but a list of mappings can.
        var dash = pairs.DistinctBy(static pair => pair!.Name).Count() < pairs.Count ? "- " : "";
        return [$"{key}:", .. pairs.Select(pair => $"  {dash}{Quoted(pair!.Name)}: {Quoted(pair.Value)}")];
    }

    /// <summary>Returns null unless the value is a name with a value.</summary>
    private Pair? PairOf(Option option, string text)
    {
        var separator = _keys.SeparatorOf(option)?.TrimEnd();
        if (separator is not [var sign] || !text.Contains(sign))
        {
            return null;
        }
        var at = option == _flags.Posts ? text.LastIndexOf(sign) : text.IndexOf(sign);
        return new(text[..at], option == _flags.Headers ? text[(at + 1)..].Trim() : text[(at + 1)..]);
    }

    private string TextOf(GivenFlag flag) => !_keys.IsForShell(flag.Option) || OperatingSystem.IsWindows()
        ? WithVariables(flag.Value, _secrets.In(flag))
        : ForShell(
            flag.Value,
            _secrets.In(flag),
            part => flag.Value.Contains('\'') || part.Contains("$${") ? YamlValues.Escape(part) : part);

    private string WithVariables(string text, List<FoundSecret> secrets) =>
        FoundSecret.Replace(text, secrets, it => $"${{{_secrets.VariableOf(it)}}}", YamlValues.Escape);

    private string ForShell(string line, List<FoundSecret> secrets, Func<string, string> rest) =>
        secrets.Exists(it => ShellLine.IsInLiteralDocument(line, it.Start))
            ? throw Refusal("a secret stands in a here-document whose end is quoted, where no variable can "
                + "replace it. Write <<END instead of <<'END'.")
            : FoundSecret.Replace(line, secrets, it => _secrets.ReferenceIn(line, it), rest);

    private sealed record Pair(string Name, string Value);
}
