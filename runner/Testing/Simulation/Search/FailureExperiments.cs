using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Scenarios;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Search;

/// <summary>Explains a small failure by runs in which a fault is moved or left out.</summary>
internal sealed class FailureExperiments(ClusterScenario scenario, Trial failed)
{
    /// <summary>With more faults, the failure is not shrunk, and its windows would say little.</summary>
    private const int FaultsMax = 3;

    private const int StepsMax = 6;

    private readonly IReadOnlyList<AtCall> _faults = failed.Case.Aimed;

    public List<string> Lines() => _faults.Count is 0 or > FaultsMax || failed.Case.Holds is not []
        ? []
        : [.. Enumerable.Range(0, _faults.Count).SelectMany(WindowOf), .. Difference()];

    private static string Plain(JournalEntry entry) => entry.StableText.Split(" s  ", 2)[1];

    /// <summary>A run with only the earlier faults shows the calls that this one could have hit.</summary>
    private IEnumerable<string> WindowOf(int index)
    {
        var fault = _faults[index];
        var observer = new MomentObserver(fault);
        var before = Trial.Of(scenario, With(_faults.Take(index)), run => run.Aimed.Aimer = observer);
        var moments = observer.Moments();
        var found = moments.FindIndex(moment => moment.Fault == fault);
        if (found < 0)
        {
            return [];
        }
        var window = new HarmWindow(moments, found, StepsMax);
        while (window.Untried is [var next, ..])
        {
            var moved = moments[next].Fault;
            var tried = Trial.Of(scenario, With(_faults.Select(one => one == fault ? moved : one)))
                .WithEnoughTime(scenario);

            // A run that has missed a later fault says nothing about this one.
            var isClear = tried.Key is null ? tried.Run.Aimed.Missed is [] : tried.Key == failed.Key;
            window.Note(next, isClear ? tried.Key is not null : null);
        }
        return window.Start is var (harmless, harmful)
            ? window.Lines().Concat(TimerBetween(before, observer.Seen[harmless], observer.Seen[harmful]))
            : window.Lines();
    }

    /// <summary>A timer's commit is no call at which a fault can be, but it may begin the harm.</summary>
    private static IEnumerable<string> TimerBetween(Trial trial, SeenCall harmless, SeenCall harmful) =>
        trial.Run.Journal.Entries
            .Where(one => one.Node == harmful.Call.Node && one.MarksOffsets)
            .Where(one => harmless.At < one.Time && one.Time < harmful.At)
            .Take(1)
            .Select(static one => $"Just before the harmful moments, at {one.Time} s, {one.Text}.");

    /// <summary>Tells the first step at which the run leaves its twin without the last fault.</summary>
    private IEnumerable<string> Difference()
    {
        var twin = Trial.Of(scenario, With(_faults.SkipLast(1))).WithEnoughTime(scenario);
        if (twin.Key is not null)
        {
            yield break;
        }
        var (ours, theirs) = (StepsOf(failed), StepsOf(twin));
        var count = ours.Zip(theirs).TakeWhile(static it => Plain(it.First) == Plain(it.Second)).Count();
        if (count < theirs.Count)
        {
            var which = _faults.Count == 1 ? "the fault" : "the last fault";
            yield return $"Without {which}, the run passes. That run takes another way at "
                + $"{theirs[count].Time} s, where {theirs[count].Text}.";
        }

        static List<JournalEntry> StepsOf(Trial trial) =>
            [.. trial.Run.Journal.Entries.Where(static one => one.Kind != EntryKind.Fault)];
    }

    private ScenarioCase With(IEnumerable<AtCall> faults) => failed.Case with { Aimed = [.. faults] };

    /// <summary>One side of a call, with the fault that would hit there.</summary>
    private sealed record SeenCall(ServiceCall Call, AtCall Fault, Instant At);

    /// <summary>Lists the moments of the fault's machine at which it could happen.</summary>
    private sealed class MomentObserver(AtCall fault) : IAimer
    {
        /// <summary>Reading a stack with its lines takes about a millisecond.</summary>
        private const int SourcesMax = 2_000;

        private readonly Dictionary<ServiceCall, string> _sources = [];

        public List<SeenCall> Seen { get; } = [];

        /// <summary>Calls with the same words are told apart by their times.</summary>
        public List<FaultMoment> Moments()
        {
            var calls = Seen.Select(static one => one.Call).Distinct().ToLookup(static call => call.Words);
            return Seen.ConvertAll(one =>
            {
                var time = calls[one.Call.Words].Skip(1).Any() ? $" at {one.At} s" : "";
                var source = _sources.GetValueOrDefault(one.Call);
                return new FaultMoment(one.Fault, $"{one.Call.Host.Name} {one.Call.Words}{time}{source}");
            });
        }

        public void Observe(ServiceCall call)
        {
            if (call.Node == fault.Node && _sources.Count < SourcesMax
                && CodePlace.LineOf(new StackTrace(fNeedFileInfo: true)) is { } line)
            {
                _sources[call] = $" ({line})";
            }
        }

        public AtCall? Choose(ServiceCall call, bool isAfter)
        {
            var isAlike = HarmWindow.HitsProcess(fault.Effect)
                || (call.Kind == fault.Call && isAfter == fault.IsAfter && call.MayFail);
            if (call.Node == fault.Node && isAlike
                && AtCall.Fits(fault.Effect, isAfter, call.Kind, call.Node == AtCall.TestNode))
            {
                var moved =
                    fault with { Call = call.Kind, Target = call.Target, Nth = call.Nth, IsAfter = isAfter };
                Seen.Add(new(call, moved, call.Host.World.Now));
            }
            return null;
        }
    }
}
