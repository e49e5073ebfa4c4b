using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Scenarios;

namespace Testbed.Testing.Simulation.Search;

/// <summary>
/// A case, and what it meant when it was printed. A case counts machines and calls, and generates its inputs,
/// so it can mean another run after an edit. The part "was,1f20ab,,billing,3fa9c1,1" has hashes of the inputs
/// and of the random faults, and then a <see cref="FaultMark"/> for each aimed fault.
/// </summary>
internal sealed record MarkedCase(ScenarioCase Case)
{
    private const string Named = "was";

    /// <summary>Null if the line does not say what it meant, because it was written by hand.</summary>
    public string? InputsHash { get; init; }

    /// <summary>Empty if the run had no random fault.</summary>
    public string RandomHash { get; init; } = "";

    public IReadOnlyList<FaultMark> Marks { get; init; } = [];

    public static MarkedCase Of(ClusterScenario scenario, Trial trial) => new(trial.Case)
    {
        InputsHash = scenario.Inputs.HashOf(trial.Case.Seed, trial.Case.Inputs),
        RandomHash = RandomHashOf(trial),
        Marks = [.. trial.Case.Aimed.Select(fault => MarkOf(fault, trial.Run.Aimed.Made))],
    };

    public static MarkedCase Parse(string text)
    {
        var parts = text.Trim().Split(':')
            .ToLookup(static part => part.StartsWith($"{Named},", StringComparison.Ordinal));
        var line = new MarkedCase(ScenarioCase.Parse(string.Join(':', parts[false])));
        if (!parts[true].Any())
        {
            return line;
        }
        if (parts[true].First().Split(',') is not [_, var inputs, var random, .. var rest]
            || rest.Chunk(3).Select(MarkOf).OfType<FaultMark>().ToList() is not { } marks
            || marks.Count != line.Case.Aimed.Count)
        {
            throw new ArgumentException(
                $"Replay = \"{text}\" is not a text that a failure has printed. If you have changed its "
                    + $"faults, remove the part that begins with \"{Named}\".",
                nameof(text));
        }
        return line with { InputsHash = inputs, RandomHash = random, Marks = marks };
    }

    /// <summary>Covers the kinds and times of the random faults, and their services by name.</summary>
    public static string RandomHashOf(Trial trial)
    {
        var words = trial.Plan.Faults.Where(static one => one is not (AtCall or HeldThread or AtStep))
            .Select(one => $"{one.AtMs} {FaultWords.Of(one.Companion ?? one, trial.Run.Journal.NameOf)}");
        return string.Concat(words) is [_, ..] all ? Symptoms.HashOf(all) : "";
    }

    public override string ToString()
    {
        var start = $"{Case with { Aimed = [], Holds = [], Hazard = null, Steps = [] }}";
        var marks =
            Marks.Select(static one => $",{Uri.EscapeDataString(one.Service)},{one.Record},{one.Nth}");
        return InputsHash is null
            ? $"{Case}"
            : $"{start}:{Named},{InputsHash},{RandomHash}{string.Concat(marks)}{$"{Case}"[start.Length..]}";
    }

    private static FaultMark MarkOf(AtCall fault, List<MadeCall> calls)
    {
        var hit = calls.Find(one => one.IsHitBy(fault))!;
        var nth = calls.Count(one => (one.Node, one.Kind, one.Target) == (hit.Node, hit.Kind, hit.Target)
            && one.Nth <= hit.Nth && one.Record == hit.Record);
        return new FaultMark(hit.Service, hit.Record, nth);
    }

    private static FaultMark? MarkOf(string[] fields) =>
        fields is [var service, var record, var text]
        && int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var nth)
            ? new FaultMark(Uri.UnescapeDataString(service), record, nth)
            : null;
}

/// <summary>The call that an aimed fault has hit, besides its kind and target.</summary>
/// <param name="Service">The name of the caller.</param>
/// <param name="Record">See <see cref="MadeCall.Record"/>.</param>
/// <param name="Nth">Which of the calls for that record with this kind and target, counted from 1.</param>
internal sealed record FaultMark(string Service, string Record, int Nth);
