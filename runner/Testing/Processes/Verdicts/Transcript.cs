using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Testbed.Testing.Common;
using Testbed.Testing.Processes.Setup;

namespace Testbed.Testing.Processes.Verdicts;

/// <summary>
/// A profile and the record of one run, as they are saved beside a failure. The file is enough to reach the
/// verdict again, without any process.
/// </summary>
internal sealed record Transcript
{
    private static readonly JsonSerializerOptions Style = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        IgnoreReadOnlyProperties = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.KebabCaseLower), new CaseConverter() },
    };

    /// <summary>The verdict that was reached when the file was written.</summary>
    public required SavedVerdict Verdict { get; init; }

    /// <summary>The profile for a reader. It follows from the members below.</summary>
    public IReadOnlyList<ProfileFact> Facts { get; init; } = [];

    /// <summary>The calls, faults and exits of the run with their times, for a reader.</summary>
    public IReadOnlyList<string> Timeline { get; init; } = [];

    public required VerdictSettings Settings { get; init; }

    public required ServiceBehavior Behavior { get; init; }

    /// <summary>Null if the verdict is that of the last of the <see cref="Comparisons"/>.</summary>
    public RunRecord? Run { get; init; }

    public IReadOnlyList<BaselinePair> Comparisons { get; init; } = [];

    public IReadOnlyList<RunRecord> Baselines { get; init; } = [];

    private SecretFilter Secrets { get; init; } = new();

    /// <summary>Leaves out passwords and tokens.</summary>
    /// <param name="profile">The profile by which the run was judged.</param>
    /// <param name="run">Null for the verdict of the profile's last two baselines.</param>
    /// <param name="verdict">That verdict.</param>
    /// <param name="secrets">The filter of the test.</param>
    public static Transcript Of(ServiceProfile profile, RunRecord? run, Verdict verdict, SecretFilter secrets)
    {
        var baselines = profile.Baselines.Select(static baseline => baseline.Record)
            .Where(baseline => baseline.Case.Inputs == run?.Case.Inputs && run is not null)
            .Distinct()
            .ToList();
        var pairs = profile.Comparisons.SelectMany(static pair => new[] { pair.First, pair.Second });
        baselines.Concat(pairs).Append(run).OfType<RunRecord>().ToList().ForEach(secrets.AddRun);
        return new()
        {
            Verdict = SavedVerdict.Of(verdict),
            Facts = profile.Facts,
            Settings = profile.Settings,
            Behavior = profile.Behavior,
            Run = run is null ? null : secrets.HideInRun(run),
            Comparisons = profile.Comparisons.ConvertAll(
                pair => new BaselinePair(secrets.HideInRun(pair.First), secrets.HideInRun(pair.Second))),
            Baselines = baselines.ConvertAll(secrets.HideInRun),
            Secrets = secrets,
        };
    }

    public static Transcript Read(Stream json) => JsonSerializer.Deserialize<Transcript>(json, Style)!;

    public void Write(Stream json) =>
        JsonSerializer.Serialize(
            json, Secrets.HideInJson(JsonSerializer.SerializeToNode(this, Style)), Style);

    /// <summary>Learns the profile again from the saved baselines, and judges the saved run by it.</summary>
    public Verdict Judge()
    {
        var profile = ServiceProfile.Of(Settings).WithBehavior(Behavior);
        foreach (var pair in Run is null ? Comparisons.SkipLast(1) : Comparisons)
        {
            profile = profile.Compare(pair).Profile;
        }
        if (Run is null)
        {
            return BaselineVerdict.Of(profile, Comparisons[^1]).Verdict;
        }
        foreach (var baseline in Baselines)
        {
            profile = profile.WithBaseline(baseline);
        }
        return Verdicts.Verdict.Of(profile, Run);
    }

    /// <summary>Writes a case as the text of its replay line.</summary>
    private sealed class CaseConverter : JsonConverter<RunCase>
    {
        public override RunCase Read(
            ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            RunCase.Parse(reader.GetString()!)
                ?? throw new JsonException("the case is no text of a replay line");

        public override void Write(Utf8JsonWriter writer, RunCase value, JsonSerializerOptions options) =>
            writer.WriteStringValue($"{value}");
    }
}

/// <summary>A verdict as a file has it.</summary>
internal sealed record SavedVerdict(VerdictKind Kind, FindingKind? Finding, string? Message, bool MustRepeat)
{
    public static SavedVerdict Of(Verdict verdict) =>
        new(verdict.Kind, verdict.Finding?.Kind, verdict.Finding?.Message, verdict.MustRepeat);
}
