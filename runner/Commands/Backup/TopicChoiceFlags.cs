using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Linq;
using Testbed.Maintenance.Backups;
using Testbed.Node.Controller;
using Testbed.Operations;

namespace Testbed.Runner.Commands.Backup;

/// <summary>The flags that choose the topics of a backup or a restore.</summary>
internal sealed class TopicChoiceFlags
{
    public Option<string[]> Named { get; } = new("--topic")
    {
        Description = "Takes only these topics, and those whose names begin with an underscore.",
        HelpName = "name,...",
    };

    public Option<string[]> Excluded { get; } = new("--exclude-topic")
    {
        Description = "Leaves these topics out.",
        HelpName = "name,...",
    };

    /// <summary>Returns the names of a flag that may be repeated, and may have lists.</summary>
    public static List<string> NamesOf(ParseResult parsed, Option<string[]> flag) =>
    [
        .. (parsed.GetValue(flag) ?? [])
            .SelectMany(static it => it.Split(',', StringSplitOptions.TrimEntries)),
    ];

    public TopicChoice Read(ParseResult parsed)
    {
        var (named, excluded) = (TopicsOf(parsed, Named), TopicsOf(parsed, Excluded));
        return named.Intersect(excluded).FirstOrDefault() is { } both
            ? throw new CommandException(
                $"{both} is in both {Named.Name} and {Excluded.Name}. Name it once", ExitCode.Usage)
            : new(named, excluded);
    }

    private static List<string> TopicsOf(ParseResult parsed, Option<string[]> flag)
    {
        var names = NamesOf(parsed, flag);
        return names.Select(TopicNames.Problem).OfType<string>().FirstOrDefault() is { } problem
            ? throw new CommandException($"{flag.Name}: {problem}", ExitCode.Usage)
            : names;
    }
}
