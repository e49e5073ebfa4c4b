using System.Collections.Generic;
using System.CommandLine;
using System.CommandLine.Parsing;
using System.Linq;

namespace Testbed.Runner.Commands.Flags;

/// <summary>
/// Finds a flag that lacks its value, because an empty shell variable has left the next flag in that place.
/// System.CommandLine would take that flag as the value, so that a --dry-run would have no effect.
/// </summary>
internal static class MissingValue
{
    /// <summary>Returns the error message, or null if no flag has taken another one.</summary>
    public static string? Mistake(IReadOnlyList<string> args, ParseResult parsed)
    {
        var commands = new List<CommandResult>();
        for (SymbolResult? at = parsed.CommandResult; at is CommandResult command; at = at.Parent)
        {
            commands.Add(command);
        }
        var known = commands
            .SelectMany(it => it.Command.Options.Where(flag => flag.Recursive || it == parsed.CommandResult))
            .SelectMany(NamesOf).ToList();
        var given = commands.SelectMany(static it => it.Children).OfType<OptionResult>().ToList();
        foreach (var (flag, next) in args.Zip(args.Skip(1)))
        {
            if (next.StartsWith('-') && known.Contains(next) && given.Exists(
                it => NamesOf(it.Option).Contains(flag) && it.Tokens.Any(token => token.Value == next)))
            {
                return $"{flag} has no value, because the flag {next} follows it. If you mean that as the "
                    + $"value, write {flag}={next}.";
            }
        }
        return null;
    }

    private static IEnumerable<string> NamesOf(Option flag) => flag.Aliases.Prepend(flag.Name);
}
