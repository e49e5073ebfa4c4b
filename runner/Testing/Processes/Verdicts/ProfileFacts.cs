using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;
using Testbed.Testing.Processes.Setup;

namespace Testbed.Testing.Processes.Verdicts;

/// <summary>Lists a profile as single facts that a user can read and correct.</summary>
internal static class ProfileFacts
{
    public const string Noise = "noise";
    public const string Retries = "count-of-retries";
    public const string Ignored = "ignore";
    public const string LeftOut = "leave-out";
    public const string Compared = "compare";
    public const string Split = "split";
    public const string DeadLetters = "dead-letters";
    public const string Pause = "longest-pause";
    public const string Server = "other-server";

    public static IEnumerable<ProfileFact> GivenBy(VerdictSettings settings)
    {
        string[] expectation = settings.Expectation == default ? [] : [CallWords.Name(settings.Expectation)];
        string[] pause = settings.PauseMs == 0 ? [] : [CallWords.Time(settings.PauseMs)];
        (string Flag, IEnumerable<string> Values)[] flags =
        [
            ("expect", expectation),
            (Compared, settings.Compared),
            (LeftOut, settings.LeftOut),
            (Ignored, settings.Ignored),
            ("exact", settings.Exact),
            (Split, settings.Splits),
            (DeadLetters, settings.DeadLetters),
            ("accept", settings.Accepted.Select(static known => $"{known}")),
            ("pause", pause),
        ];
        return
            from flag in flags
            from value in flag.Values
            select new ProfileFact(flag.Flag, value, $"--{flag.Flag}");
    }

    public static IEnumerable<(string Name, string Value)> Learned(ServiceProfile profile)
    {
        var (behavior, rules, baselines) = (profile.Behavior, profile.Rules, profile.Baselines);
        var outputs = baselines.ConvertAll(static it => it.Output);
        var retries =
            from output in outputs
            from record in output.Results.Where(static record => !record.MayBeExtra)
            from field in record.Fields
            where rules.Fields.IsCountOfRetries(field.Path)
            select $"{field.Path} of {record.Topic}";
        var masks = rules.Fields.Masks.OrderBy(static mask => mask.Key)
            .Select(static mask => $"{mask.Key.Path} of {mask.Key.Topic} ({mask.Value.Description})");
        var serials = baselines.Where(static it => it.Record.Skipped is [])
            .Select(static it => it.Record.Case)
            .Where(it => it.Inputs == baselines[0].Record.Case.Inputs)
            .DistinctBy(static it => it.Partitions)
            .SelectMany(it => profile.ExpectedOf(it).SerialFields())
            .Distinct()
            .Select(static field => $"{field} (id that counts up)");
        (string Name, IEnumerable<string> Values)[] facts =
        [
            (Noise, masks.Concat(serials)),
            (Retries, retries),
            (Split, rules.Batches.Found),
            (DeadLetters, outputs.SelectMany(static it => it.Parked).Select(static input => input.Topic)),
            ("topic", behavior.Topics.Except(rules.Settings.InputTopics)),
            ("uncommitted-topic", behavior.UncommittedTopics.Except(rules.Settings.LeftOut)),
            ("start-request", behavior.StartRequests),
            (Server, behavior.Footprint.Servers),
            ("other-port", behavior.Footprint.Ports.Select(static port => $"{port}")),
            ("other-file", behavior.Footprint.Files),
        ];
        var listed = from fact in facts from value in fact.Values.Distinct() select (fact.Name, value);
        return listed.Concat(behavior.IsKnown ? OfTiming(behavior) : []);
    }

    /// <summary>Returns the fields with noise, as "value.id of invoices".</summary>
    public static IEnumerable<string> NoisyFieldsIn(IReadOnlyList<ProfileFact> facts) =>
        from fact in facts
        where fact.Name == Noise
        select fact.Value[..fact.Value.LastIndexOf(" (", StringComparison.Ordinal)];

    /// <summary>Names all that a comparison does not look at.</summary>
    public static IEnumerable<string> LeftOutBy(IReadOnlyList<ProfileFact> facts)
    {
        var values = facts.ToLookup(static fact => fact.Name, static fact => fact.Value);
        string[] others = values.Contains(Compared)
            ? [$"all results outside {CallWords.List(values[Compared])} (--compare)"]
            : [];
        return
        [
            .. values[Noise],
            .. values[Retries].Select(static field => $"{field} (count of retries)"),
            .. values[Ignored].Select(static field => $"{field} (--ignore)"),
            .. values[LeftOut].Select(static topic => $"{topic} (--leave-out)"),
            .. others,
        ];
    }

    private static (string Name, string Value)[] OfTiming(ServiceBehavior behavior) =>
    [
        (Pause, CallWords.Time(behavior.PauseMs)),
        ("commit-delay", CallWords.Time(behavior.CommitDelayMs)),
        ("start-time", CallWords.Time(behavior.StartMs)),
        ("works-after-commit", behavior.WorksAfterCommit ? "yes" : "no"),
        ("uses-transactions", behavior.UsesTransactions ? "yes" : "no"),
    ];
}

/// <summary>One thing that a test knows.</summary>
/// <param name="Name">Such as "noise". A fact that a flag can give has the name of that flag.</param>
/// <param name="Value">Such as "value.at of invoices (time)".</param>
/// <param name="Source">The flag, or the runs that have shown it.</param>
internal sealed record ProfileFact(string Name, string Value, string Source);
