using System;
using System.Collections.Generic;
using System.CommandLine;
using System.IO;
using System.Linq;
using Testbed.Node.Registry;
using Testbed.Operations;
using Testbed.Runner.Commands.Flags;
using Testbed.Schemas;
using YamlDotNet.RepresentationModel;

namespace Testbed.Runner.Commands.Test;

/// <summary>One test of testbed.yaml.</summary>
/// <param name="name">Its name.</param>
/// <param name="key">The place of that name.</param>
/// <param name="keys">The keys of the file.</param>
/// <param name="yaml">The file.</param>
/// <param name="typed">The command line, whose flags apply to each test.</param>
internal sealed class TestInFile(string name, YamlNode key, FileKeys keys, YamlValues yaml, ParseResult typed)
{
    private readonly TestFlags _flags = keys.Flags;

    /// <summary>The paths of the command line start in the folder in which it was typed.</summary>
    private readonly string _typedIn = Environment.CurrentDirectory;

    public string Name => name;

    /// <summary>The number of spaces before the name.</summary>
    public int Indent => (int)key.Start.Column - 1;

    /// <summary>The keys at the top of the file.</summary>
    public required FileSection Common { get; init; }

    public required FileSection Own { get; init; }

    /// <summary>Returns the command line that says the same as the file and the typed flags.</summary>
    public string[] Words() => WordsOf(AllFlags());

    /// <summary>Checks the test, and reads its inputs. Call it in the file's folder.</summary>
    /// <exception cref="CommandException">The test has a mistake. The message has its line.</exception>
    public PreparedTest Prepare(TestOutput output)
    {
        var given = AllFlags();
        var words = WordsOf(given);
        output.Secrets.Add(given.SelectMany(new TestSecrets(_flags).In));

        // The flags remember the schemas of their test, so each test gets its own.
        var flags = new TestFlags();
        var command = new Command("test");
        flags.AddTo(command);
        var checks = new CommandChecks(command);
        var parsed = command.Parse(words, CommandChecks.Parsing);
        parsed.InvocationConfiguration.Error = output.Error;
        try
        {
            return checks.Mistakes(parsed) is [var mistake, ..]
                ? throw CommandException.NothingRun(mistake)
                : new PreparedTest(flags, parsed, output, name);
        }
        catch (Exception error)
            when (error is CommandException or InvalidSchemaException or SchemaCodecException)
        {
            throw Locate(error.Message, given);
        }
    }

    private FileSection WithCommand() => Array.Find([Own, Common], static it => it.Command is not null)
        ?? throw yaml.Mistake(key, $"the test {name} needs a command, such as `command: python3 {name}.py`.");

    private string[] WordsOf(List<GivenFlag> given) =>
        [.. given.SelectMany(static flag => flag.Words), "--", .. WithCommand().CommandWords()];

    /// <summary>A flag with one value takes the last one. A flag that may be repeated takes all.</summary>
    private List<GivenFlag> AllFlags()
    {
        var typedFlags =
            TestFlags.GivenIn(typed).Where(flag => flag.Option != _flags.File).Select(Rooted).ToList();
        var common = Common.Flags.Select(Expanded);
        var own = Own.Flags.Select(Expanded);

        // The size of a search says nothing about a replay.
        Option[] ofSearch = [_flags.Runs, .. _flags.OnlyForSearch];
        if (typedFlags.Concat(Own.Flags).Any(flag => flag.Option == _flags.Replay))
        {
            common = common.Where(flag => !ofSearch.Contains(flag.Option));
        }
        if (typedFlags.Exists(flag => flag.Option == _flags.Replay))
        {
            // A replay must be able to settle what a budget has cut short.
            common = common.Where(flag => flag.Option != _flags.Budget);
            own = own.Where(flag => flag.Option != _flags.Budget && !ofSearch.Contains(flag.Option));
        }
        List<GivenFlag> all = [new(_flags.Name, name), .. common, .. own, .. typedFlags];
        return all.FindAll(flag => !keys.IsOfWholeFile(flag.Option)
            && (flag.MayRepeat || ReferenceEquals(flag, all.FindLast(last => last.Option == flag.Option))));
    }

    private GivenFlag Expanded(FlagInFile flag) => flag with
    {
        Value = keys.IsForShell(flag.Option)
            ? YamlValues.ExpandForShell(flag.Value)
            : yaml.Expand(flag.Value, flag.Line),
    };

    private GivenFlag Rooted(GivenFlag flag)
    {
        var start = flag.Option switch
        {
            IPathOption => 0,
            var option when _flags.NamedFiles.Contains(option) => flag.Value.LastIndexOf('=') + 1,
            _ => -1,
        };
        if (start < 0 || flag.Value[start..] is "" or "-" || _typedIn == Environment.CurrentDirectory)
        {
            return flag;
        }
        return flag with { Value = flag.Value[..start] + Path.GetFullPath(flag.Value[start..], _typedIn) };
    }

    /// <summary>
    /// The checks speak of flags. So the flag and the value that a message names show its line.
    /// </summary>
    private CommandException Locate(string message, List<GivenFlag> given)
    {
        var words = message.Split([' ', '\'', ':', ',', '\n'], StringSplitOptions.RemoveEmptyEntries)
            .Select(static word => word.TrimEnd('.'))
            .ToList();
        var blamed = given.Where(flag => words.Contains(flag.Option.Name) || IsQuoted(flag))
            .OrderByDescending(flag => words.Contains(flag.Option.Name))
            .ThenBy(flag => words.IndexOf(flag.Option.Name))
            .ThenByDescending(IsQuoted)
            .ThenByDescending(flag => flag.Value.Split('=', ',').Append(flag.Value).Count(words.Contains))
            .FirstOrDefault();
        var command = WithCommand();
        if (command.CommandWords() is not [var program, ..] || message.Contains($"'{program}'"))
        {
            return yaml.Mistake(command.Command!, message);
        }
        return blamed switch
        {
            FlagInFile flag => yaml.Mistake(flag.Line, message),
            null => yaml.Mistake(key, message),
            _ => CommandException.NothingRun(message),
        };

        bool IsQuoted(GivenFlag flag) =>
            flag.Option != _flags.Name && message.Contains($"'{flag.Value}'", StringComparison.Ordinal);
    }
}
