using System.Collections.Generic;
using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Linq;
using Testbed.Client;

namespace Testbed.Runner;

/// <summary>The consumer group flags of `testbed consume`.</summary>
internal sealed class GroupFlags
{
    private const string InstanceId = "group.instance.id";
    private const string Session = "session.timeout.ms";
    private const string Heartbeat = "heartbeat.interval.ms";
    private const string PollInterval = "max.poll.interval.ms";
    private const string Protocol = "group.protocol";
    private const string Classic = "classic";
    private const string Consumer = "consumer";
    private const string RemoteAssignor = "group.remote.assignor";
    private const string Strategy = "partition.assignment.strategy";

    private static readonly IAssignor[] Assignors =
        [new ClientRangeAssignor(), new RoundRobinAssignor(), new CooperativeStickyAssignor()];

    private readonly PropertyFlag _properties = new(
        [
            InstanceId, Protocol, RemoteAssignor, Session, Heartbeat, PollInterval, Strategy,
            OffsetResetProperty.Name,
        ],
        "--consumer-property");

    public Option<string?> Group { get; } = new("--group")
    {
        Description = "Joins this consumer group, resumes at its offsets, and commits the offsets of printed "
            + "records.",
        HelpName = "id",
    };

    public void AddTo(Command command)
    {
        command.Add(Group);
        command.Add(_properties.Option);
    }

    /// <summary>Returns the group options; null without --group.</summary>
    public GroupOptions? Read(ParseResult parsed, bool isFromBeginning)
    {
        if (parsed.GetValue(Group) is not { } group)
        {
            return null;
        }
        var fallback = isFromBeginning ? OffsetReset.Earliest : OffsetReset.Latest;
        var (reset, ageMs) = _properties.Find(parsed, OffsetResetProperty.Name) is { } property
            ? OffsetResetProperty.Read(property)!.Value
            : (fallback, 0);
        var options = new GroupOptions
        {
            GroupId = group,
            InstanceId = _properties.Find(parsed, InstanceId),
            Protocol = ProtocolOf(_properties.Find(parsed, Protocol)) ?? GroupProtocol.Classic,
            RemoteAssignor = _properties.Find(parsed, RemoteAssignor),
            OffsetReset = reset,
            OffsetResetAgeMs = ageMs,
        };
        return options with
        {
            SessionTimeoutMs = Number(parsed, Session) ?? options.SessionTimeoutMs,
            HeartbeatIntervalMs = Number(parsed, Heartbeat) ?? options.HeartbeatIntervalMs,
            PollIntervalMaxMs = Number(parsed, PollInterval) ?? options.PollIntervalMaxMs,
            Assignors = Strategies(parsed) ?? options.Assignors,
        };
    }

    /// <param name="result">Receives the usage errors.</param>
    /// <param name="fromBeginning">The --from-beginning flag, which conflicts with auto.offset.reset.</param>
    /// <param name="others">Flags that select partitions or offsets, and so conflict with --group.</param>
    public void Validate(CommandResult result, Option fromBeginning, params Option[] others)
    {
        FlagRules.Allow(result, _properties.Option, Group);
        if (!FlagRules.IsGiven(result, Group))
        {
            return;
        }
        if (string.IsNullOrEmpty(result.GetValue(Group)))
        {
            result.AddError("--group needs a name.");
        }
        foreach (var other in others.Where(other => FlagRules.IsGiven(result, other)))
        {
            result.AddError(
                $"{other.Name} cannot be used with --group: the group decides the partitions and offsets.");
        }
        var given = new SortedDictionary<string, string>(System.StringComparer.Ordinal);
        foreach (var property in result.GetValue(_properties.Option) ?? [])
        {
            var (name, value) = (property.Split('=')[0], property[(property.IndexOf('=') + 1)..]);
            given[name] = value;
            if (Problem(name, value) is { } problem)
            {
                result.AddError($"--consumer-property {name}: '{value}' is not a {problem}.");
            }
        }
        if (given.ContainsKey(OffsetResetProperty.Name) && FlagRules.IsGiven(result, fromBeginning))
        {
            var property = $"{_properties.Option.Name} {OffsetResetProperty.Name}";
            result.AddError($"{fromBeginning.Name} and {property} exclude each other.");
        }
        var isClassic = ProtocolOf(given.GetValueOrDefault(Protocol, Classic)) != GroupProtocol.Consumer;
        string[] foreign = isClassic ? [RemoteAssignor] : [Session, Heartbeat, Strategy];
        foreach (var name in foreign.Where(given.ContainsKey))
        {
            var protocol = isClassic ? Consumer : Classic;
            result.AddError($"--consumer-property {name} goes with {Protocol}={protocol} only.");
        }
    }

    /// <summary>Describes the expected value for an error message; null if the value is valid.</summary>
    private static string? Problem(string name, string value) => name switch
    {
        InstanceId when value.Length == 0 => "name",
        Protocol when ProtocolOf(value) is null => $"protocol: use {Classic} or {Consumer}",
        Strategy when Strategies(value) is null =>
            $"list of {string.Join(", ", Assignors.Select(static assignor => assignor.Name))}",
        OffsetResetProperty.Name when OffsetResetProperty.Read(value) is null =>
            $"reset strategy: use {OffsetResetProperty.Values}",
        Session or Heartbeat or PollInterval when Number(value) is null => "positive number",
        _ => null,
    };

    /// <summary>Returns null for an unknown protocol name.</summary>
    private static GroupProtocol? ProtocolOf(string? name) => name?.ToLowerInvariant() switch
    {
        Classic => GroupProtocol.Classic,
        Consumer => GroupProtocol.Consumer,
        _ => null,
    };

    private int? Number(ParseResult parsed, string name) => Number(_properties.Find(parsed, name));

    private static int? Number(string? text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var ms) && ms > 0 ? ms : null;

    private List<IAssignor>? Strategies(ParseResult parsed) =>
        _properties.Find(parsed, Strategy) is { } names ? Strategies(names) : null;

    /// <summary>Parses comma-separated assignor names. Returns null if any name is unknown.</summary>
    private static List<IAssignor>? Strategies(string names)
    {
        var found = names.Split(',').Select(static name =>
            System.Array.Find(Assignors, assignor => assignor.Name == name.Trim())).ToList();
        return found.Contains(null) ? null : [.. found.OfType<IAssignor>()];
    }
}
