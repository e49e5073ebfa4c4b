using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Net;
using Testbed.Testing.Common;
using Testbed.Testing.Processes.Comparisons;
using Testbed.Testing.Processes.Runs;
using Testbed.Testing.Processes.Setup;
using Testbed.Testing.Processes.Verdicts;

namespace Testbed.Testing.Processes.Search;

/// <summary>Starts the runs of a test, each with the profile that is known at its start.</summary>
/// <param name="options">The test.</param>
/// <param name="stop">Abandons all runs.</param>
internal sealed class RunStarter(TestOptions options, CancellationToken stop)
{
    /// <summary>
    /// A variable that names a folder for the transcript of every run, also of a passed one.
    /// </summary>
    private const string TranscriptsVariable = "TESTBED_TRANSCRIPTS";

    /// <summary>Each try may park other inputs, and so need another baseline.</summary>
    private const int TriesMax = 4;

    private readonly Lock _lock = new();
    private readonly ConcurrentQueue<(RunCase Case, RunFinding Suspicion)> _suspects = new();
    private (string Label, ServiceRun Run)? _latest;

    public TestOptions Options => options;

    public CancellationToken Stop => stop;

    /// <summary>Null if each run ends before the test goes on with its result.</summary>
    public RunOverlap? Overlap { get; init; }

    public ServiceProfile Profile { get; private set; } = FirstProfileOf(options);

    /// <summary>
    /// The runs that <see cref="Stop"/> has ended while they had long been missing a result, unless --accept
    /// covers that loss.
    /// </summary>
    public IEnumerable<(RunCase Case, RunFinding Suspicion)> Suspects => _suspects;

    public string Progress => _latest is var (label, run) ? $"{label}: {run.Phase}" : "starting";

    /// <summary>Whether nothing is known that runs at the same time would share.</summary>
    public bool MayOverlap => Overlap is not null
        && (!Profile.Behavior.IsKnown || SharedResources.Of(Profile.Behavior.Footprint) is null);

    /// <summary>Replaces the profile for all later runs.</summary>
    public ServiceProfile Learn(Func<ServiceProfile, ServiceProfile> learning)
    {
        lock (_lock)
        {
            return Profile = learning(Profile);
        }
    }

    /// <summary>
    /// Runs without faults. The result has a finding if the service is stuck or --check fails.
    /// </summary>
    /// <param name="label">Names the run in the progress line.</param>
    /// <param name="one">The inputs. Its faults are left out.</param>
    /// <param name="resultsMin">The run waits longer while it has fewer results.</param>
    public Task<RunResult> RunBaseline(string label, RunCase one, int resultsMin = 0) =>
        RunBaseline(new RunSlot(label, Job: 1, stop), one, resultsMin);

    public Task<RunResult> RunBaseline(RunSlot slot, RunCase one, int resultsMin = 0)
    {
        var terms = new RunTerms(RunPurpose.Baseline) { ResultsMin = resultsMin };
        return RunOnce(slot, new(one.WithoutFaults, terms));
    }

    public Task<RunResult> Run(string label, RunCase one, RunPurpose purpose) =>
        Run(new RunSlot(label, Job: 1, stop), one, purpose);

    /// <summary>
    /// Runs with faults. A run that has parked inputs ends early, because only a further baseline can tell
    /// which results to expect. If some are missing then, the case runs again with its full patience.
    /// </summary>
    public async Task<RunResult> Run(RunSlot slot, RunCase one, RunPurpose purpose)
    {
        for (var count = 1; ; count++)
        {
            var run = await RunOnce(slot, new(one, new(purpose) { IsLastTry = count > 1 }));
            while (run.Verdict.Kind == VerdictKind.NeedsBaseline)
            {
                var profile = (await LearnWithoutSkipped(slot, run)).WithTimesOf(run.Behavior);
                run = run with { Verdict = Verdict.Of(profile, run.Record) };
                SaveTranscript(profile, run.Record, run.Verdict);
            }
            if (run.Verdict.IsFinal)
            {
                return run;
            }
            if (count == TriesMax)
            {
                throw run.NoVerdict(
                    $"{options.Name} dead-letters other inputs in each run of {one}, and lacks results "
                        + "beside them. Leave that fault out with --faults, or name the results with "
                        + "--compare.");
            }
        }
    }

    public void SaveTranscript(ServiceProfile profile, RunRecord? run, Verdict verdict)
    {
        if (Environment.GetEnvironmentVariable(TranscriptsVariable) is [_, ..] folder)
        {
            var name = $"{options.Name}-{DateTime.UtcNow:HHmmss.ffffff}-{CallWords.Name(verdict.Kind)}.json";
            using var file = PrivateFiles.Create(Path.Join(PrivateFiles.CreateFolder(folder), name));
            Transcript.Of(profile, run, verdict, options.Secrets).Write(file);
        }
    }

    private static ServiceProfile FirstProfileOf(TestOptions options)
    {
        var files = options.Inputs.Select(static input => (input.Topic, input.Lines))
            .Concat(options.Posts.Select(static post => (Topic: post.Target, post.Lines)));
        var profile = ServiceProfile.Of(options.ForVerdict());
        foreach (var (topic, lines) in files)
        {
            profile = profile.WithInputs(topic, lines.Select(static line => line.Bytes.ToArray()));
        }
        return profile;
    }

    private async Task<ServiceProfile> LearnWithoutSkipped(RunSlot slot, RunResult run)
    {
        var without = run.Case.WithoutFaults with { Skipped = run.Verdict.Skipped };
        var record = new RunRecord(without, new(RunPurpose.Baseline));
        if (without.Skipped.Count < run.InputCount)
        {
            var own = slot with { Label = $"{slot.Label}, again without faults and with fewer inputs" };
            record = (await RunOnce(own, record)).Record;
        }
        return Learn(profile => profile.WithBaseline(record));
    }

    private async Task<RunResult> RunOnce(RunSlot slot, RunRecord empty)
    {
        var profile = Profile;
        var own = options with { Partitions = empty.Case.Partitions ?? options.Partitions };
        own = HazardSetUp.Apply(own, empty.Case, profile.Behavior);
        for (var isFirst = true; ; isFirst = false)
        {
            slot.Abandon.ThrowIfCancellationRequested();
            var predicts = isFirst
                && MayOverlap && Overlap!.Predicts && empty.Case.Hazards is [] && !slot.IsForRisk;
            var run = new ServiceRun(own, profile, empty) { Predicts = predicts };
            _latest = (slot.Label, run);
            try
            {
                if (await (Overlap?.Run(run, slot.Abandon) ?? run.Run(slot.Job, slot.Abandon)) is { } result)
                {
                    SaveTranscript(profile, result.Record, result.Verdict);
                    return result;
                }
            }
            catch (OperationCanceledException)
                when (stop.IsCancellationRequested && run.Suspicion is not null)
            {
                if (!run.WaitsForAcceptedLoss && !slot.IsForRisk)
                {
                    _suspects.Enqueue((empty.Case, run.Suspicion));
                }
                throw;
            }
        }
    }
}

/// <summary>The place of a run among those that happen at the same time.</summary>
/// <param name="Label">Names the run in the progress line.</param>
/// <param name="Job">The value of {job}.</param>
/// <param name="Abandon">Ends the run without a result.</param>
internal sealed record RunSlot(string Label, int Job, CancellationToken Abandon)
{
    /// <summary>Whether the run only looks for a risk, so that it cannot change the test's verdict.</summary>
    public bool IsForRisk { get; init; }
}
