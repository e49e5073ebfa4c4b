using System.Collections.Generic;
using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Planning;
using Testbed.Operations;
using Testbed.Runner.Commands.Clients;
using Testbed.Runner.Commands.Flags;

namespace Testbed.Runner.Commands.Partitions;

/// <summary>The flags of `testbed reassign-partitions`.</summary>
internal sealed class ReassignFlags
{
    private const string TopicsExample = """{"topics":[{"topic":"orders"}]}""";

    private readonly Option<string?> _topics =
        PartitionListFile.Flag("--topics-to-move-json-file", TopicsExample);
    private readonly Option<string?> _targets =
        PartitionListFile.Flag("--reassignment-json-file", ReplicaList.Example);

    private readonly Option<bool> _bySize = Switch(
        "--by-size", "Evens out the bytes of the brokers, and shows the result. By default of all brokers.");

    private readonly Option<string[]> _drain = new("--drain")
    {
        Description = "Empties a broker or one of its log directories, by size, and moves nothing else. "
            + "May be repeated.",
        HelpName = "id[:dir]",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<int?> _tolerance = new("--tolerance")
    {
        Description = "How far the bytes of a broker may be from the mean; by default "
            + $"{BalanceGoal.TolerancePercentDefault}.",
        HelpName = "percent",
        CustomParser = NumberFlag.Between(0, 100),
    };

    public ClientFlags Client { get; } = new();

    public Option<bool> Generate { get; } = Switch(
        "--generate", "Proposes an even assignment that moves few replicas. Changes nothing.");

    public Option<bool> Execute { get; } = Switch("--execute", "Starts the reassignments of the file.");

    public Option<bool> Verify { get; } = Switch(
        "--verify", "Shows the state of the file's reassignments, and removes throttles once none runs.");

    public Option<bool> Cancel { get; } = Switch("--cancel", "Cancels the reassignments of the file.");

    public Option<bool> List { get; } = Switch("--list", "Lists the running reassignments.");

    public Option<int[]> Brokers { get; } = new("--broker-list")
    {
        Description = "The brokers that get the replicas. Without a topics file, all topics are moved.",
        HelpName = "id,...",
        CustomParser = NumberFlag.Ids,
        Arity = ArgumentArity.ExactlyOne,
    };

    public Option<bool> IgnoreRacks { get; } = Switch("--disable-rack-aware", "Ignores the brokers' racks.");

    public Option<long?> Throttle { get; } = Rate("--throttle", "copying between brokers, for each broker");

    public Option<long?> DirectoryThrottle { get; } =
        Rate("--replica-alter-log-dirs-throttle", "copying between the directories of a broker");

    public Option<bool> Additional { get; } = Switch(
        "--additional",
            "Starts although other reassignments run. Also changes the throttle of running ones.");

    public Option<bool> KeepFactor { get; } = Switch(
        "--disallow-replication-factor-change", "Refuses a target with another number of replicas.");

    public Option<bool> PreserveThrottles { get; } = Switch("--preserve-throttles", "Removes no throttles.");

    public Option<bool> Wait { get; } = Switch(
        "--wait", "Shows progress until the reassignments have ended. Ctrl-C leaves them running.");

    public Option<long?> TimeoutMs { get; } = new("--timeout")
    {
        Description = "How long a move to a directory waits for its replica to appear; by default 10000.",
        HelpName = "ms",
        CustomParser = NumberFlag.Between(0L, int.MaxValue),
    };

    public Option<bool> Json { get; } = Switch(
        "--json", "Prints JSON. With --generate, that is a file for --reassignment-json-file.");

    public void AddTo(Command command)
    {
        Client.AddTo(command);
        Option[] options =
        [
            Generate, Execute, Verify, Cancel, List, Brokers, _bySize, _tolerance, _drain, _topics,
            IgnoreRacks, _targets, Throttle, DirectoryThrottle, Additional, KeepFactor, PreserveThrottles,
            Wait, TimeoutMs, Json,
        ];
        foreach (var option in options)
        {
            command.Add(option);
        }
        command.Validators.Add(Validate);
    }

    /// <summary>Returns null for all topics.</summary>
    public List<string>? Topics(ParseResult parsed) => parsed.GetValue(_topics) is not null
        ? new PartitionListFile(parsed, _topics, TopicsExample).Topics()
        : null;

    /// <summary>Returns null unless the flags ask for a plan by size.</summary>
    public BalanceGoal Goal(ParseResult parsed)
    {
        var drains = Drains(parsed.CommandResult);
        return new()
        {
            Drains = drains,
            IsByCount = drains.Count == 0 && !parsed.GetValue(_bySize),
            IgnoresRacks = parsed.GetValue(IgnoreRacks),
            Brokers = parsed.GetValue(Brokers) is [_, ..] ids ? ids : null,
            Topics = Topics(parsed)?.ToHashSet(),
            TolerancePercent = parsed.GetValue(_tolerance) ?? BalanceGoal.TolerancePercentDefault,
        };
    }

    public SortedDictionary<TopicPartition, ReplicaList> Targets(ParseResult parsed) => ReplicaList.Read(
        new(parsed, _targets, ReplicaList.Example) { GeneratedMember = ReplicaList.Summary });

    /// <summary>Reads a value of --drain, such as 4 or 3,4 or 2:/disk2/data.</summary>
    public static IEnumerable<DrainSource> ParseDrain(string text)
    {
        return text.Split(':', 2) is [var broker, { Length: > 0 } path]
            ? [new DrainSource(Id(broker), path)]
            : text.Split(',').Select(one => new DrainSource(Id(one)));

        int Id(string digits) =>
            int.TryParse(digits.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out var id)
                ? id
                : throw new CommandException($"--drain '{text}' is neither a broker such as 4 nor a log "
                    + "directory such as 4:/disk2/data");
    }

    private static Option<bool> Switch(string name, string description) =>
        new(name) { Description = description };

    private static Option<long?> Rate(string name, string subject) => new(name)
    {
        Description = $"Limits {subject}. The default -1 means no limit.",
        HelpName = "bytes/s",
        CustomParser = NumberFlag.Limit,
    };

    private List<DrainSource> Drains(CommandResult result) =>
        [.. (result.GetValue(_drain) ?? []).SelectMany(ParseDrain)];

    private void Validate(CommandResult result)
    {
        if (!FlagRules.RequireOne(result, Generate, Execute, Verify, Cancel, List))
        {
            return;
        }
        ValidateGoal(result);
        FlagRules.Require(result, _targets, Execute, Verify, Cancel);
        foreach (var flag in (Option[])[Brokers, _bySize, _drain, _topics, IgnoreRacks])
        {
            FlagRules.Allow(result, flag, Generate);
        }
        foreach (var flag in (Option[])[Throttle, DirectoryThrottle, Additional, KeepFactor])
        {
            FlagRules.Allow(result, flag, Execute);
        }
        FlagRules.Allow(result, _targets, Execute, Verify, Cancel);
        FlagRules.Allow(result, TimeoutMs, Execute, Cancel);
        FlagRules.Allow(result, PreserveThrottles, Verify, Cancel);
        FlagRules.Allow(result, Wait, Execute, Verify);
    }

    private void ValidateGoal(CommandResult result)
    {
        var (drains, listed) = (Drains(result), result.GetValue(Brokers) ?? []);
        if (result.GetValue(Generate) && listed.Length == 0 && drains.Count == 0 && !result.GetValue(_bySize))
        {
            result.AddError("--generate needs --broker-list, --by-size or --drain.");
        }
        FlagRules.Allow(result, _tolerance, _bySize);
        FlagRules.Exclude(result, _tolerance, _drain);
        if (drains.Find(one => one.Path is null && listed.Contains(one.Broker)) is { } both)
        {
            result.AddError($"broker {both.Broker} is in both --drain and --broker-list; keep it in one.");
        }
        if (listed.Length > 0 && drains.Count > 0 && drains.TrueForAll(static one => one.Path is not null))
        {
            result.AddError("replicas of a drained directory stay on their broker; remove --broker-list.");
        }
    }
}
