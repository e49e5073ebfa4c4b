using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.Json.Nodes;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Runs;
using Testbed.Testing.Simulation.Scenarios;

namespace Testbed.Testing.Simulation.Search;

/// <summary>Saves a test's failures, tries them before its search, and recognizes known ones.</summary>
/// <remarks>
/// The file of a failure has these members:
/// <list type="bullet">
/// <item>inputs: the arguments of the test. If they have a secret, or JSON cannot hold them, this is null,
/// and they are generated again.</item>
/// <item>services, faults, failure: the services with their arguments, what each fault has hit, and the
/// message.</item>
/// <item>known: null, or your reason for accepting the failure.</item>
/// <item>symptom, needs: the message without its values, and the kinds of faults. A failure with the same two
/// replaces the file.</item>
/// <item>replay: the replay line.</item>
/// </list>
/// <para>
/// A stale file is only a warning if the test has given its programs other arguments. If the folder cannot be
/// written, the message only says so.
/// </para>
/// </remarks>
internal sealed class SavedSearch(ClusterScenario scenario)
{
    private readonly FailureFolder? _folder = SavedPlace.FolderOf(scenario);
    private readonly List<Known> _known = [];
    private readonly List<string> _stale = [];
    private int _passedCount;

    /// <summary>Lines for a pass and for a failure.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>For each failure that could not be tried, the reason and the remedy.</summary>
    public IReadOnlyList<string> Stale => _stale;

    /// <summary>Returns the first saved failure that happens again and is not known.</summary>
    public FailedTrial? Run()
    {
        Warnings.AddRange(_folder is null ? [] : SavedPlace.Orphans(scenario, _folder));
        var all = _folder?.Load() ?? [];
        _known.AddRange(all.Where(static one => one.Failure.Known is not null)
            .Select(static one => new Known(one.Path, one.Failure)));
        return all.Select(one => Try(one.Path, one.Failure)).FirstOrDefault(static one => one is not null);
    }

    /// <summary>
    /// Returns null if a failed run shows only a known failure. That must look the same, and must go away
    /// without each kind of fault that the known one needs. Otherwise returns a run with the other failure.
    /// </summary>
    public Trial? Unknown(Trial failed)
    {
        if (failed.IsOwnBug || failed.IsUncontrolled)
        {
            return failed;
        }
        var known = Candidate(failed);
        var other = known?.Saved.Needs
            .Select(kind => Trial.Of(scenario, FailureTraits.Without(failed, kind)).WithEnoughTime(scenario))
            .FirstOrDefault(static one => one.Key is not null);
        known?.RunCount += other is null ? 1 : 0;
        return known is null ? failed : other is null ? null : Unknown(other);
    }

    /// <summary>Shrinking must not turn a new failure into a known one, and replace its file.</summary>
    public bool LooksKnown(Trial failed) => Candidate(failed) is not null;

    /// <summary>Returns the lines for the report.</summary>
    public IEnumerable<string> Save(Trial failed)
    {
        if (_folder is null)
        {
            return [];
        }
        var (one, run) = (failed.Case, failed.Run);
        var inputs = scenario.Inputs.ToJson(one.Seed, one.Inputs);
        var hasSecret = run.Secrets.HideInJson(inputs?.DeepClone())?.ToJsonString() != inputs?.ToJsonString();
        var failure = new SavedFailure
        {
            Test = scenario.Name + (SavedPlace.ArgumentsOf(scenario) is [_, ..] given ? $"({given})" : ""),
            Failure = run.World.Violation!.Promise.Words.Split('\n')[0].TrimEnd(),
            Inputs = hasSecret ? null : inputs,
            Services = ServicesOf(run),
            Faults =
            [
                .. run.Journal.Entries.Where(static entry => entry.Kind is EntryKind.Fault or EntryKind.Hold)
                    .Select(static entry => entry.Text),
            ],
            Symptom = FailureTraits.SymptomOf(failed),
            Needs = FailureTraits.NeedsOf(failed),
            Replay = $"{MarkedCase.Of(scenario, failed)}",
        };
        return [_folder.Save(failure, run.Secrets)];
    }

    /// <summary>Returns the lines that follow the summary of a pass.</summary>
    public IEnumerable<string> Notes() => _known
        .Select(static one => one.RunCount > 0
            ? $"Known failure {Path.GetFileName(one.Path)} ended {CallWords.Count(one.RunCount, "run")}: "
                + one.Saved.Known
            : $"The known failure {one.Path} has gone. Set its \"known\" to null, so that it stays gone.")
        .Concat(_passedCount == 0
            ? []
            : [$"It also passed {CallWords.Count(_passedCount, "saved failure")}."]);

    private static List<string> ServicesOf(ScenarioRun run) =>
    [
        .. run.Services.Select(
            one => run.Secrets.Hide(string.Join(' ', one.Options.Arguments.Prepend(one.Name)))),
    ];

    private Known? Candidate(Trial failed) => _known
        .Where(one => one.Saved.Symptom == FailureTraits.SymptomOf(failed)
            && !one.Saved.Needs.Except(FailureTraits.NeedsOf(failed)).Any())
        .MinBy(static one => one.Saved.Needs.Count);

    private FailedTrial? Try(string path, SavedFailure saved)
    {
        var replayer = new Replayer(scenario, LineOf(path, saved));
        var result = replayer.Run();
        if (result.Failed is { } failed)
        {
            var headline = $"The saved failure {Path.GetFileName(path)} happened again";
            return Unknown(failed) is not { } unknown ? null
                : saved.Known is not null ? new(unknown, "A run of a known failure failed in another way")
                {
                    MayShrink = true,
                }
                : new(unknown, headline + (result.HasMoved ? ", at a call that has moved" : ""));
        }
        if (saved.Known is not null)
        {
            return null;
        }
        Warnings.AddRange(replayer.Warnings.Select(words => $"{Path.GetFileName(path)}: {words}"));
        _passedCount += result.HasPassed ? 1 : 0;
        if (result.WhyStale is { } reason)
        {
            var words = $"The saved failure {path} is stale, because {reason}.";
            (IsOfOtherArguments(saved, replayer.FirstRun) ? Warnings : _stale).Add(words);
        }
        return null;
    }

    /// <summary>A test may choose its program's arguments from outside, and so stand for several.</summary>
    private static bool IsOfOtherArguments(SavedFailure saved, ScenarioRun? run) =>
        run is not null && ServicesOf(run) is var now && !now.SequenceEqual(saved.Services)
        && now.Select(NameIn).SequenceEqual(saved.Services.Select(NameIn));

    private static string NameIn(string service) => service.Split(' ')[0];

    /// <summary>Gives the line the saved values, unless its recipe still generates them.</summary>
    private MarkedCase LineOf(string path, SavedFailure saved)
    {
        MarkedCase line;
        try
        {
            line = MarkedCase.Parse(saved.Replay);
        }
        catch (ArgumentException error)
        {
            throw new ClusterPropertyException($"Correct or delete {path}. {error.Message}", error);
        }
        var (inputs, seed) = (scenario.Inputs, line.Case.Seed);
        if (saved.Inputs is null || (inputs.Fits(seed, line.Case.Inputs)
            && JsonNode.DeepEquals(saved.Inputs, inputs.ToJson(seed, line.Case.Inputs))))
        {
            return line;
        }
        var recipe = InputValues.RecipeOf(saved.Inputs);
        return inputs.Fits(seed, recipe)
            ? line with
            {
                Case = line.Case with { Inputs = recipe }, InputsHash = inputs.HashOf(seed, recipe),
            }
            : line;
    }

    private sealed record Known(string Path, SavedFailure Saved)
    {
        /// <summary>The runs that it has ended.</summary>
        public int RunCount { get; set; }
    }
}
