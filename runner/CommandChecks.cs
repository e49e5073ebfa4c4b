using System;
using System.Collections.Generic;
using System.CommandLine;
using System.CommandLine.Parsing;
using System.Linq;

namespace Testbed.Runner;

/// <summary>
/// Runs a command's validators, which compare flags with each other, after each flag has been validated.
/// System.CommandLine would run them first, and throws if they read a missing or invalid value.
/// </summary>
internal sealed class CommandChecks
{
    private readonly Dictionary<Command, List<Action<CommandResult>>> _checks = [];

    /// <summary>Takes over the validators of the root command and all its subcommands.</summary>
    public CommandChecks(Command root) => TakeFrom(root);

    /// <summary>Returns the error messages for the command line; empty if it is valid.</summary>
    public IReadOnlyList<string> Mistakes(ParseResult parsed)
    {
        var command = parsed.CommandResult;
        if (parsed.Errors.Count > 0 || parsed.Action != command.Command.Action)
        {
            return [.. parsed.Errors.Select(static error => error.Message)];    // empty for --help
        }
        foreach (var check in _checks[command.Command])
        {
            check(command);
        }
        return [.. command.Errors.Select(static error => error.Message)];
    }

    private void TakeFrom(Command command)
    {
        _checks[command] = [.. command.Validators];
        command.Validators.Clear();
        foreach (var child in command.Subcommands)
        {
            TakeFrom(child);
        }
    }
}
