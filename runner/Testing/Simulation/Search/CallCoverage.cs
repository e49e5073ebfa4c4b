using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Scenarios;

namespace Testbed.Testing.Simulation.Search;

/// <summary>
/// Remembers over all runs of a test which calls were seen, and how to reach them again. Only the search's
/// own thread uses it.
/// </summary>
internal sealed class CallCoverage(ClusterFaults allowed)
{
    private const int RecentRuns = 3;

    /// <summary>For each trait, its call that came after the fewest faults.</summary>
    private readonly Dictionary<CallTrait, CallSighting> _examples = [];
    private List<List<CallSighting>> _recent = [];    // the calls of the last runs, the newest run first

    public TraitTable Traits { get; } = new(allowed);

    /// <summary>The session timeout of a group that has several instances; null if there is none.</summary>
    public long? SharedSessionMs { get; private set; }

    /// <summary>The last commit of offsets in the run without faults; null if there is none.</summary>
    public CallSighting? LastCommit { get; private set; }

    /// <summary>The last write to each topic in that run.</summary>
    public OrderedDictionary<long, CallSighting> LastWrites { get; } = [];

    /// <summary>The kinds of the calls that suit a <see cref="RestartStorm"/>.</summary>
    public SortedSet<ServiceCallKind> StormKinds { get; } = [];

    /// <summary>Returns the total interest that a recent run would offer now.</summary>
    public double InterestOfRun() =>
        _recent.Select(calls => calls.Sum(InterestOf)).DefaultIfEmpty().Average();

    /// <summary>Counts the calls of a run that has ended, and the faults that it has chosen.</summary>
    public void Learn(IReadOnlyList<CallFacts> calls)
    {
        Traits.RunCount++;
        OrderedDictionary<CallPoint, CallSighting> sightings = [];
        foreach (var call in calls)
        {
            var seen = Traits.See(call, call.Previous is { } previous ? sightings[previous] : null);
            sightings.Add(call.Point, seen);
            call.Tries.ForEach(one => seen.OnTried(one.Side, one.Effect));
            Remember(seen);
        }
        _recent = [[.. sightings.Values], .. _recent.Take(RecentRuns - 1)];
    }

    /// <summary>
    /// Returns an earlier run up to its most interesting call, with a new fault there; null if there is none.
    /// </summary>
    public ScenarioCase? Revisit(Prng random)
    {
        var options =
            from seen in Traits.All.Select(one => _examples[one])
            where seen.Facts.Way.Aimed.Count < RareCallAimer.FaultsMax
            from side in Enum.GetValues<CallSide>()
            from effect in CallPoint.Effects
            select (Seen: seen, Side: side, Effect: effect, Interest: Traits.InterestOf(seen, side, effect));
        if (options.DefaultIfEmpty().MaxBy(static one => one.Interest) is not { Interest: > 0 } best)
        {
            return null;
        }
        var way = best.Seen.Facts.Way;
        return way with { Aimed = [.. way.Aimed, best.Seen.Try(best.Side, best.Effect, random)] };
    }

    private double InterestOf(CallSighting seen) => CallPoint.Effects.Sum(effect =>
        Traits.InterestOf(seen, CallSide.Before, effect) + Traits.InterestOf(seen, CallSide.After, effect));

    private void Remember(CallSighting seen)
    {
        foreach (var trait in seen.Traits)
        {
            if (!_examples.TryGetValue(trait, out var known) || seen.Facts.Faults <= known.Facts.Faults)
            {
                _examples[trait] = seen;
            }
        }
        if (!StormKinds.Contains(seen.Facts.Kind) && seen.Point.SuitsStorm)
        {
            StormKinds.Add(seen.Facts.Kind);
        }
        SharedSessionMs = seen.Point.SharesGroup ? seen.Point.SessionMs : SharedSessionMs;
        LastCommit = Traits.RunCount == 1 && seen.Facts.Kind == ServiceCallKind.Commit ? seen : LastCommit;
        if (Traits.RunCount == 1 && seen.Facts.Kind == ServiceCallKind.Produce)
        {
            LastWrites[seen.Facts.Situation.Target] = seen;
        }
    }
}
