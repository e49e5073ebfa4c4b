using System;
using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Linq;
using Testbed.Client;
using Testbed.Operations;
using Testbed.Operations.Registry;
using Testbed.Operations.Sessions;
using Testbed.Runner.Commands.Clients;
using Testbed.Runner.Commands.Flags;

namespace Testbed.Runner.Commands.Records;

/// <summary>The flags of `testbed consume`, and of `testbed share-consume` if its flags are given.</summary>
internal sealed class ConsumeFlags(ShareConsumeFlags? share)
{
    private readonly Option<string?> _group = new("--group")
    {
        Description = share is null
            ? "Joins this consumer group, resumes at its offsets, and commits the offsets of printed records."
            : $"The share group to join; by default {ShareConsumeFlags.DefaultGroup}.",
        HelpName = "id",
    };

    public ShareConsumeFlags? Share => share;

    public SettingFlags Settings { get; } =
        new(share is null ? ConsumeSettings.Has : ShareConsumeSettings.Has, "--consumer-property");

    public ClientFlags Client { get; } = new(share is null ? "--consumer.config" : "--consumer-config");

    public FormatterFlags Formatter { get; } = new(rejectsErrors: share is not null);

    public Option<string> Topic { get; } = new("--topic", "--include")
    {
        Description = "Topic to read, or a regular expression for several, such as 'orders-.*'.",
        HelpName = "name",
        Required = true,
    };

    public Option<int?> Partition { get; } = new("--partition")
    {
        Description = "Partition to read; all of them when left out.",
        HelpName = "n",
        CustomParser = NumberFlag.Between(0, int.MaxValue),
    };

    public Option<string?> Offset { get; } = new("--offset")
    {
        Description = "Where to begin: an offset (with --partition), earliest, or latest, the default.",
        HelpName = "n|earliest|latest",
    };

    public Option<bool> FromBeginning { get; } = new("--from-beginning")
    {
        Description = "Starts at the earliest offset. With --group, committed offsets take precedence.",
    };

    public Option<long?> MaxMessages { get; } = new("--max-messages")
    {
        Description = "Exits after this many records. The default -1 means no limit.",
        HelpName = "n",
        CustomParser = NumberFlag.Limit,
    };

    public Option<long?> TimeoutMs { get; } = new("--timeout-ms")
    {
        Description = "Exits if no record arrives for this many milliseconds.",
        HelpName = "n",
        CustomParser = NumberFlag.Limit,
    };

    public Option<bool> ExitAtEnd { get; } = new("--exit-at-end")
    {
        Description = "Exits at the end offsets that the partitions had when the command started.",
    };

    public Option<string?> Isolation { get; } = new("--isolation-level")
    {
        Description = "Whether records of open and aborted transactions are seen. By default they are, "
            + "except with --json.",
        HelpName = "read_uncommitted|read_committed",
    };

    /// <summary>The flags that select partitions or offsets, and so conflict with a group.</summary>
    private Option[] WithoutGroup => [Partition, Offset, ExitAtEnd];

    public void AddTo(Command command)
    {
        Client.AddTo(command);
        Option[] options = share is null
            ? [Topic, Partition, Offset, FromBeginning, MaxMessages, TimeoutMs, ExitAtEnd]
            : [Topic, MaxMessages, TimeoutMs];
        foreach (var option in options)
        {
            command.Add(option);
        }
        share?.AddTo(command);
        Settings.With(_group, ConsumeSettings.GroupId);
        (share is null ? Settings.With(Isolation, "isolation.level") : Settings)
            .With(Formatter.Registry, RegistryTarget.UrlSetting).AddTo(command);
        Formatter.AddTo(command);
        Isolation.AcceptOnlyFromAmong("read_uncommitted", "read_committed");
        command.Validators.Add(Validate);
    }

    /// <summary>Returns the group settings. The id is empty if the command joins no group.</summary>
    public GroupOptions Group(ParseResult parsed, ClusterTarget target, bool isKafkaScript)
    {
        var group = ConsumeSettings.OfGroups.Apply(ConsumeSettings.NoGroup, target.Settings);
        if (group.GroupId is not ""
            && Array.Find(WithoutGroup, flag => FlagRules.IsGiven(parsed.CommandResult, flag)) is { } other)
        {
            parsed.Warn($"group.id of the file is ignored, because {other.Name} reads without a group");
            group = group with { GroupId = "" };
        }
        if (group.GroupId is not "" && !isKafkaScript
            && !Settings.Read(parsed.CommandResult).ContainsKey(ConsumeSettings.GroupId))
        {
            parsed.Warn($"group.id of the file is ignored; to join that group, add --group {group.GroupId}");
            group = group with { GroupId = "" };
        }
        if (group.GroupId is "" && Settings.Read(parsed.CommandResult).Keys.FirstOrDefault(static name =>
            ConsumeSettings.OfGroups.Has(name) && name != OffsetResetProperty.Name) is { } unused)
        {
            parsed.Warn($"{unused} has no effect without --group");
        }
        return parsed.GetValue(FromBeginning) ? group with { OffsetReset = OffsetReset.Earliest } : group;
    }

    /// <summary>
    /// Returns where to start reading: either the number in --offset, or one of the special values
    /// <see cref="OffsetFinder.Earliest"/> and <see cref="OffsetFinder.Latest"/>.
    /// </summary>
    public long Begin(ParseResult parsed, OffsetReset reset) =>
        (parsed.GetValue(Offset)?.ToLowerInvariant(), reset) switch
        {
            ("earliest", _) or (null, OffsetReset.Earliest) => OffsetFinder.Earliest,
            ("latest", _) or (null, OffsetReset.Latest) => OffsetFinder.Latest,
            (null, _) => throw new CommandException(
                $"{OffsetResetProperty.Name} needs --group for none and by_duration", ExitCode.Usage),
            var (offset, _) => long.Parse(offset, CultureInfo.InvariantCulture),
        };

    private void ValidateGroup(CommandResult result)
    {
        var given = Settings.Read(result);
        if (result.GetValue(FromBeginning) && given.TryGetValue(OffsetResetProperty.Name, out var reset)
            && OffsetResetProperty.Read(reset)?.Reset != OffsetReset.Earliest)
        {
            result.AddError($"--from-beginning and {OffsetResetProperty.Name}={reset} exclude each other.");
        }
        if (!given.TryGetValue(ConsumeSettings.GroupId, out var group))
        {
            return;
        }
        if (string.IsNullOrWhiteSpace(group))
        {
            result.AddError("--group needs a name.");
        }
        foreach (var other in WithoutGroup.Where(other => FlagRules.IsGiven(result, other)))
        {
            result.AddError(
                $"{other.Name} cannot be used with --group: the group decides the partitions and offsets.");
        }
    }

    private void Validate(CommandResult result)
    {
        ValidateGroup(result);
        var offset = result.GetValue(Offset)?.ToLowerInvariant();
        if (offset is not (null or "earliest" or "latest"))
        {
            if (!long.TryParse(offset, NumberStyles.None, CultureInfo.InvariantCulture, out _))
            {
                result.AddError($"--offset '{offset}' must be earliest, latest or a non-negative number.");
            }
            else if (result.GetResult(Partition) is null)
            {
                result.AddError("--offset with a number needs --partition.");
            }
        }
        if (offset is not null && result.GetValue(FromBeginning))
        {
            result.AddError("--from-beginning and --offset exclude each other.");
        }
    }
}
