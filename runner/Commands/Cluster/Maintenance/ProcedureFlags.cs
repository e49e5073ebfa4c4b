using System.Collections.Generic;
using System.CommandLine;
using System.Linq;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Procedures;
using Testbed.Runner.Commands.Flags;

namespace Testbed.Runner.Commands.Cluster;

/// <summary>The flags that the procedures of `testbed maintain` share.</summary>
internal sealed class ProcedureFlags
{
    private const long MsPerSecond = 1_000;

    public ProcedureFlags() => Ignore.AcceptOnlyFromAmong(HealthRules.Kinds);

    public Option<string> Stop { get; } =
        Shell("--stop", "Stops the node, and returns only when it has exited.");

    public Option<string> Start { get; } = Shell("--start", "Starts the node.");

    public Option<string> Upgrade { get; } =
        Shell("--upgrade", "Runs while the node is stopped.", isRequired: false);

    public Option<string> ReplaceDisk { get; } =
        Shell("--replace-disk", "Gives the stopped node its empty disk.");

    public Option<string> Backup { get; } = Shell("--backup", "Saves all directories of the stopped node.");

    public Option<string> Restore { get; } =
        Shell("--restore", "Replaces all directories of the stopped node with the saved ones.");

    public Option<long?> Throttle { get; } = new("--throttle")
    {
        Description = "The limit for moving or verifying replicas, in bytes a second. Default: 50000000.",
        HelpName = "bytes",
        CustomParser = NumberFlag.Between(1, long.MaxValue),
    };

    public Option<int?> Wait { get; } = new("--wait")
    {
        Description = "The limit of each wait for a healthy cluster or for another procedure. Default: 3600.",
        HelpName = "seconds",
        CustomParser = NumberFlag.Between(0, int.MaxValue),
    };

    public Option<int?> CommandWait { get; } = new("--command-wait")
    {
        Description = "The time after which a command that stops or starts a node is ended. Default: 3600.",
        HelpName = "seconds",
        CustomParser = NumberFlag.Between(1, int.MaxValue / (int)MsPerSecond),
    };

    public Option<bool> IgnoreRacks { get; } =
        new("--disable-rack-aware") { Description = "Plans as if the brokers had no racks." };

    public Option<string[]> Ignore { get; } = new("--ignore")
    {
        Description = "Does not wait for a kind of problem, as health --json names it. May be repeated.",
        HelpName = "kind",
    };

    public Option<bool> DryRun { get; } =
        new("--dry-run") { Description = "Runs the first checks, and only names the steps." };

    public Option<bool> Json { get; } = new("--json") { Description = "Prints the result as JSON." };

    public ProcedureOptions OptionsOf(ParseResult parsed)
    {
        var usual = new ProcedureOptions();
        return new()
        {
            WaitMs = parsed.GetValue(Wait) * MsPerSecond ?? usual.WaitMs,
            ThrottleBytesPerSecond = parsed.GetValue(Throttle) ?? usual.ThrottleBytesPerSecond,
            CommandMs = parsed.GetValue(CommandWait) * MsPerSecond ?? usual.CommandMs,
            IgnoresRacks = parsed.GetValue(IgnoreRacks),
            IgnoredKinds = parsed.GetValue(Ignore) ?? [],
            IsDryRun = parsed.GetValue(DryRun),
        };
    }

    public Dictionary<NodeAction, string> CommandsOf(ParseResult parsed)
    {
        (NodeAction Action, Option<string> Flag)[] all =
        [
            (NodeAction.Stop, Stop), (NodeAction.Start, Start),
            (NodeAction.Upgrade, Upgrade), (NodeAction.ReplaceDisk, ReplaceDisk),
            (NodeAction.Backup, Backup), (NodeAction.Restore, Restore),
        ];
        return all.Where(it => parsed.GetResult(it.Flag) is not null)
            .ToDictionary(static it => it.Action, it => parsed.GetRequiredValue(it.Flag));
    }

    private static Option<string> Shell(string name, string effect, bool isRequired = true)
    {
        var option = new Option<string>(name)
        {
            Description = $"A shell command that gets the node id as $1. {effect}",
            HelpName = "command",
            Required = isRequired,
        };
        option.Validators.Add(result =>
        {
            if (result.Tokens.Any(static it => string.IsNullOrWhiteSpace(it.Value)))
            {
                result.AddError($"{name} is empty. Give a shell command, or true if there is nothing to do.");
            }
        });
        return option;
    }
}
