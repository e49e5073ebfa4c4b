using System.Collections.Generic;
using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Operations;
using Testbed.Runner.Commands.Executable;
using Testbed.Runner.Commands.Flags;
using Testbed.Runner.Commands.Nodes;
using Testbed.Runner.Commands.Shell;
using Testbed.Runner.Commands.Sim;
using Testbed.Runner.Commands.Terminal;

namespace Testbed.Runner.Commands;

/// <summary>Registers all commands and handles help, the version, errors and exit codes for them.</summary>
internal static class CommandLine
{
    private const string Description = """
        Testbed is a Kafka-compatible broker, and finds the faults that make a service lose or repeat records.

        Usage: testbed COMMAND [flags]. `testbed COMMAND --help` lists the flags of a command.

        Examples:
          testbed test --input orders=orders.jsonl -- python billing.py --brokers {bootstrap}
          testbed cluster --nodes 3
          testbed topics --create --topic orders --partitions 3
          echo 'id-1:first order' | testbed produce --topic orders --key-separator :
          testbed consume --topic orders --from-beginning --exit-at-end --property print.key=true
          testbed health

        Flags have Kafka's names where Kafka has them. Data go to standard output, everything else to standard
        error. Exit codes: 0 done, 1 failed, 2 wrong usage, 130 interrupted before the end (Ctrl-C, SIGTERM).
        """;

    /// <summary>Runs the command that the arguments name and returns its exit code.</summary>
    /// <param name="args">The command line without the program's name.</param>
    /// <param name="output">The command's input, output and error streams.</param>
    /// <param name="stop">
    /// Asks the command to stop, like Ctrl-C. A command that owns the process uses signals instead.
    /// </param>
    public static Task<int> Run(
        IReadOnlyList<string> args, Output output, CancellationToken stop = default) =>
        new CommandFailures("testbed", output.Error).Catch(() => RunCommand(args, output, stop));

    /// <summary>Parses the arguments. Returns the result and any usage error messages.</summary>
    public static (ParseResult Parsed, IReadOnlyList<string> Mistakes) Parse(
        IReadOnlyList<string> args, Output output)
    {
        var root = RootFor(args, output);
        root.Options.OfType<VersionOption>().Single().Recursive = true;    // as in each of Kafka's tools
        var checks = new CommandChecks(root);
        var parsed = root.Parse(args, CommandChecks.Parsing);
        if (output.IsKafkaScript
            && args.Select(it => ShortenedFlags.Expand(it, parsed, Path(parsed))).ToList() is var full
            && !full.SequenceEqual(args))
        {
            return Parse(full, output);
        }
        if (MissingValue.Mistake(args, parsed) is { } missing)
        {
            return (parsed, [missing]);
        }
        var words = parsed.CommandResult.Children
            .Where(static it =>
                it is ArgumentResult or OptionResult { Option.AllowMultipleArgumentsPerToken: true })
            .SelectMany(static argument => argument.Tokens, static (_, token) => token.Value);
        if (RefusedFlags.Mistakes(Path(parsed), words.Concat(parsed.UnmatchedTokens)) is [_, ..] refused)
        {
            return (parsed, refused);
        }
        return (parsed, UnknownCommand(parsed) is { } unknown
            ? [$"there is no command '{unknown}'{(ProgramVersion.IsSimulatorOnly ? " in this build" : "")}."]
            : checks.Mistakes(parsed));
    }

    private static async Task<int> RunCommand(
        IReadOnlyList<string> args, Output output, CancellationToken stop)
    {
        var (parsed, mistakes) = Parse(args, output);
        if (mistakes.Count > 0)
        {
            return Refuse(parsed, mistakes.Select(one => SecretArguments.Hide(one, args)), output.Error);
        }
        var failures = new CommandFailures($"testbed {Path(parsed)}".TrimEnd(), output.Error);
        var exitCode = await failures.Catch(() => Invoke(parsed, output, stop));
        return exitCode == ExitCode.Ok ? await failures.Catch(() => Flush(output)) : exitCode;
    }

    /// <summary>
    /// Invokes the command. Asynchronous commands receive signals as a cancellation. Synchronous commands
    /// need no cleanup, so a signal simply terminates them.
    /// </summary>
    private static async Task<int> Invoke(ParseResult parsed, Output output, CancellationToken stop)
    {
        var hearsSignals = output.OwnsProcess && parsed.Action is AsynchronousCommandLineAction;
        using var signals = hearsSignals ? new Interruption() : null;
        var configuration = new InvocationConfiguration
        {
            EnableDefaultExceptionHandler = false,
            // System.CommandLine's signal handler would abort a slow shutdown.
            ProcessTerminationTimeout = null,
            Output = output.Text,
            Error = output.Error,
        };
        return await parsed.InvokeAsync(configuration, signals?.Token ?? stop);
    }

    private static Task<int> Flush(Output output)
    {
        output.Flush();
        return Task.FromResult(ExitCode.Ok);
    }

    private static RootCommand RootFor(IReadOnlyList<string> args, Output output)
    {
        if (ProgramVersion.IsSimulatorOnly)
        {
            return new("The simulator. For the other commands, publish without -p:SimulatorOnly=true.")
            {
                SimCommand.Build(output), ExploreCommand.Build(output),
            };
        }

        // A node would keep the code of all other commands in memory for as long as it runs.
        return args switch
        {
            ["start", ..] => new(Description) { StartCommand.Build(output, Run) },
            [TestClusterCommand.Name, ..] => new(Description) { TestClusterCommand.Build(output) },
            _ => CommandTree.Root(Description, output),
        };
    }

    /// <summary>
    /// Returns the unknown word given in place of a command, or null. Without this check, an unknown command
    /// with --help would print the general help and exit with 0.
    /// </summary>
    private static string? UnknownCommand(ParseResult parsed) =>
        parsed.CommandResult.Command.Subcommands.Count > 0
            ? parsed.UnmatchedTokens.FirstOrDefault(static token => !token.StartsWith('-'))
            : null;

    private static int Refuse(ParseResult parsed, IEnumerable<string> mistakes, TextWriter error)
    {
        var command = $"testbed {Path(parsed)}".TrimEnd();
        foreach (var mistake in mistakes)
        {
            error.WriteLine($"{command}: {mistake}");
        }
        error.WriteLine($"See: {command} --help");
        return ExitCode.Usage;
    }

    /// <summary>Returns the command and subcommand names, such as "sim run".</summary>
    private static string Path(ParseResult parsed)
    {
        var names = new List<string>();
        for (SymbolResult? at = parsed.CommandResult; at is CommandResult command; at = at.Parent)
        {
            if (command.Command is not RootCommand)
            {
                names.Insert(0, command.Command.Name);
            }
        }
        return string.Join(' ', names);
    }
}
