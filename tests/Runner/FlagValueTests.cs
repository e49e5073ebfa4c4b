using System.Collections.Generic;
using System.CommandLine;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Operations;
using Testbed.Runner.Commands;
using Testbed.Runner.Commands.Terminal;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner;

/// <summary>Whatever follows a flag, the command line is understood or refused, and nothing breaks.</summary>
public sealed class FlagValueTests
{
    private static readonly string[][] Values = [[], [""], ["x"], ["-1"], ["@x"], ["a=b,c"]];

    private static Output Nowhere => new(Stream.Null, Stream.Null, TextWriter.Null);

    [Fact]
    public void Every_flag_of_every_command_takes_or_refuses_any_value()
    {
        var lines = CommandLines().ToList();
        Assert.True(lines.Count > 1_000);
        Assert.All(lines, static line => CommandLine.Parse(line, Nowhere));
    }

    [Theory]
    [InlineData("topics --create --topic", "Required argument missing for option: '--topic'")]
    [InlineData("produce --topic t --key-separator", "missing for option: '--key-separator'")]
    [InlineData("configs --describe --topic a --topic b", "'--topic' expects a single argument but 2")]
    [InlineData("configs --alter --entity-type x --add-config a=b", "Argument 'x' not recognized")]
    [InlineData("cluster --data ", "--data is empty")]
    [InlineData("groups --reset-offsets --group g --from-file ", "--from-file is empty")]
    [InlineData("sim plan --seed 1 -o ", "--output is empty")]
    [InlineData("sim sweep --seeds 1 --failures ", "--failures is empty")]
    [InlineData("sim merge ", "<files> is empty")]
    [InlineData("frobnicate --help", "testbed: there is no command 'frobnicate'.")]
    [InlineData("log frobnicate --help", "testbed log: there is no command 'frobnicate'.")]
    public async Task A_flag_that_cannot_be_read_is_named_and_the_exit_code_is_2(string line, string expected)
    {
        var run = await Invocation.Run(line.Split(' '));
        Assert.Equal((ExitCode.Usage, ""), (run.ExitCode, run.Text));
        Assert.Contains(expected, run.Error);
    }

    [Fact]
    public void A_value_that_begins_with_an_at_sign_is_no_file()
    {
        var (parsed, mistakes) = CommandLine.Parse(["topics", "--create", "--topic", "@orders"], Nowhere);
        Assert.Empty(mistakes);
        Assert.Equal("@orders", parsed.GetValue<string>("--topic"));
    }

    [Fact]
    public void No_flag_of_any_command_takes_the_next_flag_as_its_value()
    {
        var root = CommandLine.Parse([], Nowhere).Parsed.RootCommandResult.Command;
        foreach (var (path, command) in Leaves(root, []))
        {
            var next = command.Options.LastOrDefault()?.Name;
            foreach (var flag in command.Options.Where(static it => it.Arity.MinimumNumberOfValues > 0))
            {
                var mistakes = CommandLine.Parse([.. path, flag.Name, next!], Nowhere).Mistakes;
                Assert.StartsWith($"{flag.Name} has no value", Assert.Single(mistakes));
            }
        }
    }

    [Theory]
    [InlineData("maintain restart 1 --upgrade --dry-run", "--upgrade has no value, because the flag --dry")]
    [InlineData("format --cluster-id --ignore-formatted", "--cluster-id has no value")]
    [InlineData("topics --create --topic --partitions=3", "missing for option: '--topic'")]
    public void A_flag_before_an_empty_variable_is_named(string line, string expected) =>
        Assert.Contains(expected, string.Concat(CommandLine.Parse(line.Split(' '), Nowhere).Mistakes));

    [Theory]
    [InlineData("--key-separator=--topic", "--topic")]
    [InlineData("--key-separator --other", "--other")]
    public void A_value_may_look_like_a_flag(string flag, string value)
    {
        var (parsed, mistakes) = CommandLine.Parse(["produce", "--topic", "t", .. flag.Split(' ')], Nowhere);
        Assert.Empty(mistakes);
        Assert.Equal(value, parsed.GetValue<string>("--key-separator"));
    }

    /// <summary>Each flag with each value, alone and after itself. Some also follow each switch.</summary>
    private static IEnumerable<string[]> CommandLines()
    {
        var root = CommandLine.Parse([], Nowhere).Parsed.RootCommandResult.Command;
        foreach (var (path, command) in Leaves(root, []))
        {
            var isSwitch = command.Options.ToLookup(static flag => flag.ValueType == typeof(bool));
            var switches = isSwitch[true].Select(static flag => new[] { flag.Name }).Append([]).ToList();
            foreach (var flag in isSwitch[false].Select(static flag => flag.Name))
            {
                foreach (var value in Values)
                {
                    yield return [.. path, flag, .. value, flag, .. value];
                    var triesSwitches = LongTheoryAttribute.IsWanted || value is [] or ["x"];
                    foreach (var before in triesSwitches ? switches : [[]])
                    {
                        yield return [.. path, .. before, flag, .. value];
                    }
                }
            }
        }
    }

    private static IEnumerable<(string[] Path, Command Command)> Leaves(Command command, string[] path) =>
        command.Subcommands.Count == 0
            ? [(path, command)]
            : command.Subcommands.SelectMany(child => Leaves(child, [.. path, child.Name]));
}
