using System;
using System.Collections.Generic;
using System.CommandLine;
using System.IO;
using System.Linq;
using Testbed.Operations;
using Testbed.Operations.Text;
using Testbed.Runner.Commands.Flags;
using Testbed.Testing.Common;
using YamlDotNet.RepresentationModel;

namespace Testbed.Runner.Commands.Test;

/// <summary>
/// The file testbed.yaml, with named tests. Its keys become the flags of a command line, so the file can say
/// all that flags can, and is checked by the same code.
/// </summary>
internal sealed class TestFile
{
    public const string UsualName = "testbed.yaml";

    private const string OtherName = "testbed.yml";

    private const string Example =
        "It needs the key tests, and below it the name of each test with its command.";

    private readonly List<TestInFile> _tests = [];
    private readonly FileSection _common;

    /// <summary>Reads the text of a file.</summary>
    /// <exception cref="CommandException">The file has a mistake.</exception>
    public TestFile(TestFlags flags, ParseResult typed, string path, string text)
    {
        var keys = new FileKeys(flags, typed.CommandResult.Command);
        var yaml = new YamlValues(path);
        Folder = Path.GetDirectoryName(Path.GetFullPath(path))!;
        _common = new FileSection(keys, yaml);
        var root = yaml.Parse(text);
        var entries =
            YamlValues.IsEmpty(root) ? [] : yaml.EntriesOf(root, $"this is no file of tests. {Example}");
        foreach (var (key, value) in entries)
        {
            switch ($"{key}")
            {
                case FileKeys.Tests:
                    ReadTests(value, keys, yaml, typed);
                    break;
                case "services" when entries.TrueForAll(static entry => $"{entry.Key}" != FileKeys.Tests):
                    throw yaml.Mistake(
                        key, $"this looks like a file of Compose, and not of tests. {Example}");
                case ['x', '-', ..]:    // a place for anchors, as in Compose
                    break;
                default:
                    _common.Add(key, value);
                    break;
            }
        }
        PrintsJson = _common.Flags.Exists(flag => flag.Option == flags.Json && flag.Value == GivenFlag.On);
        JUnit = _common.Flags.Find(flag => flag.Option == flags.JUnit) is { } report
            ? yaml.Expand(report.Value, report.Line)
            : null;
        Chosen = _tests;
    }

    /// <summary>The folder in which the file's paths and commands start.</summary>
    public string Folder { get; }

    public bool PrintsJson { get; }

    public string? JUnit { get; }

    /// <summary>The tests that the command line names, or else all.</summary>
    public List<TestInFile> Chosen { get; private set; }

    /// <summary>Returns the path of --file, or else that of the file in the current folder.</summary>
    public static string PathOf(TestFlags flags, ParseResult typed) =>
        typed.GetValue(flags.File) ?? Array.Find([UsualName, OtherName], File.Exists) ?? UsualName;

    /// <exception cref="CommandException">The file is missing or wrong, or lacks a named test.</exception>
    public static TestFile Open(TestFlags flags, ParseResult typed)
    {
        var names = typed.GetValue(flags.Service) ?? [];
        var path = PathOf(flags, typed);
        if (Array.Find(names, static name => name.StartsWith('-')) is { } misspelt)
        {
            throw CommandException.NothingRun($"there is no flag {misspelt}. See: testbed test --help");
        }
        if (typed.GetValue(flags.Save))
        {
            throw CommandException.NothingRun("--save needs the command of a service after --.");
        }
        if (!File.Exists(path) && typed.GetValue(flags.File) is null)
        {
            var cause = names is [var first, ..]
                ? $"'{first}' stands before the --, and there is no {path} here with such a test"
                : $"there is no {path} here";
            throw CommandException.NothingRun(
                $"{cause}. Write: testbed test FLAGS -- PROGRAM ARGUMENTS. "
                    + "With --save, that writes the file.");
        }
        var file = new TestFile(flags, typed, path, ReadText(path));
        file.Choose(names, path);
        Option<string?>[] ofOneTest = [flags.Replay, flags.Name];
        if (file.Chosen.Count > 1 && Array.Find(ofOneTest, it => typed.GetValue(it) is not null) is { } flag)
        {
            throw CommandException.NothingRun(
                $"{flag.Name} needs the name of one test, such as {file.Chosen[0].Name}.");
        }
        return file;
    }

    /// <exception cref="CommandException">The file cannot be read.</exception>
    public static string ReadText(string path)
    {
        try
        {
            return WholeInput.ReadText(path);
        }
        catch (Exception error) when (PathCheck.IsAccessError(error))
        {
            throw CommandException.NothingRun($"cannot read {path}: {error.Message}");
        }
    }

    private void Choose(string[] names, string path)
    {
        if (_tests is [])
        {
            throw CommandException.NothingRun($"{path} has no tests. {Example}");
        }
        var known = _tests.ConvertAll(static test => test.Name);
        if (names.Except(known).FirstOrDefault() is { } unknown)
        {
            var advice = FileKeys.Nearest(unknown, known) is { } nearest
                ? $"Did you mean {nearest}?"
                : $"It has {CallWords.List(known)}. A program belongs after --.";
            throw CommandException.NothingRun($"{path} has no test '{unknown}'. {advice}");
        }
        Chosen = names is [] ? _tests : _tests.FindAll(test => names.Contains(test.Name));
    }

    private void ReadTests(YamlNode node, FileKeys keys, YamlValues yaml, ParseResult typed)
    {
        const string Form = "each test needs a name with a colon, without a dash, and its keys below that.";
        foreach (var (key, value) in YamlValues.IsEmpty(node) ? [] : yaml.EntriesOf(node, Form))
        {
            var name = yaml.TextOf(key, "the name of a test");
            if (!TestFlagValues.IsWord(name) || name[0] is '-' or '.')
            {
                throw yaml.Mistake(key, $"the name '{name}' may have only letters, digits, - _ and dots.");
            }
            var own = new FileSection(keys, yaml);
            foreach (var entry in YamlValues.IsEmpty(value) ? [] : yaml.EntriesOf(value, Form))
            {
                own.Add(entry.Key, entry.Value);
            }
            if (own.Flags.Find(flag => keys.IsOfWholeFile(flag.Option)) is { } misplaced)
            {
                var what = FileKeys.NameOf(misplaced.Option);
                throw yaml.Mistake(
                    misplaced.Line, $"{what} is about all tests. Put it at the top of the file.");
            }
            _tests.Add(new(name, key, keys, yaml, typed) { Common = _common, Own = own });
        }
    }
}
