using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Faults;

namespace Testbed.Testing.Simulation;

/// <summary>
/// Remembers over all runs of a test which calls were seen and which faults were tried at them. A fault at a
/// call is interesting if a trait of the call is rare and has seldom met that fault. The traits are the four
/// hashes of <see cref="CallSituation"/>.
/// </summary>
internal sealed class CallCoverage(ClusterFaults allowed)
{
    private const int SightingsMax = 1_000;    // bounds the memory; further situations share one trait
    private const double DisturbedShare = 0.3;    // traits seen only after faults are mostly their echo

    private static readonly double[] LevelWeights = [1, 1, 1, 0.3];
    private static readonly CallSide[] Sides = Enum.GetValues<CallSide>();

    private readonly Dictionary<(int Level, long Hash), Trait> _traits = [];
    private readonly OrderedDictionary<CallSituation, Sighting> _sightings = [];
    private int _runCount;

    public ClusterFaults Allowed => allowed;

    /// <summary>The session timeout of a group that has several instances; null if there is none.</summary>
    public long? SharedSessionMs { get; private set; }

    /// <summary>Counts a new run. Returns the sum of the interests that an average run has offered.</summary>
    public double BeginRun()
    {
        var total = _sightings.Values.Sum(one => one.Count * CallPoint.Effects.Sum(effect =>
            InterestOf(one, one.Point, CallSide.Before, effect)
            + InterestOf(one, one.Point, CallSide.After, effect)));
        return total / Math.Max(_runCount++, 1);
    }

    /// <summary>Counts a call, and keeps the way to it that needs the fewest faults.</summary>
    public void See(ServiceCall call, CallPoint point, CallPoint? previous, ScenarioCase way)
    {
        var faults = call.Host.Run.Journal.Tally.Faults;
        var situation = Kept(call.Situation);
        if (!_sightings.TryGetValue(situation, out var seen))
        {
            _sightings[situation] = seen = new Sighting(TraitsOf(situation)) { Point = point, Way = way };
        }
        if (seen.Count++ == 0 || faults <= seen.Faults)
        {
            (seen.Point, seen.Previous, seen.Way, seen.Faults) = (point, previous, way, faults);
        }
        foreach (var trait in seen.Traits)
        {
            (trait.Count, trait.IsUndisturbed) = (trait.Count + 1, trait.IsUndisturbed || faults == 0);
        }
        SharedSessionMs = point.SharesGroup ? point.SessionMs : SharedSessionMs;
    }

    /// <summary>Rates a fault at a call that <see cref="See"/> has counted.</summary>
    public double InterestOf(CallSituation situation, CallPoint point, CallSide side, CallEffect effect) =>
        _sightings.TryGetValue(Kept(situation), out var seen) ? InterestOf(seen, point, side, effect) : 0;

    public void OnTried(CallSituation situation, CallSide side, CallEffect effect) =>
        Array.ForEach(_sightings[Kept(situation)].Traits, trait => trait.Tries[IndexOf(side, effect)]++);

    /// <summary>
    /// Returns an earlier run up to its most interesting call, with a new fault there; null if there is none.
    /// </summary>
    public ScenarioCase? Revisit(Prng random)
    {
        var options =
            from pair in _sightings
            where pair.Value.Way.Aimed.Count < RareCallAimer.FaultsMax
            from side in Sides
            let point = side == CallSide.AfterPrevious ? pair.Value.Previous : pair.Value.Point
            where point is not null
            from effect in CallPoint.Effects
            let interest = InterestOf(pair.Value, point, side, effect)
            select (Situation: pair.Key, pair.Value.Way, point, side, effect, interest);
        if (options.DefaultIfEmpty().MaxBy(static one => one.interest) is not { interest: > 0 } best)
        {
            return null;
        }
        OnTried(best.Situation, best.side, best.effect);
        var fault = best.point.Draw(best.effect, best.side != CallSide.Before, random);
        return best.Way with { Aimed = [.. best.Way.Aimed, fault] };
    }

    private static int IndexOf(CallSide side, CallEffect effect) => ((int)effect * Sides.Length) + (int)side;

    /// <summary>Once the table is full, a new situation counts only by its target, and later not by that.</summary>
    private CallSituation Kept(CallSituation situation)
    {
        var coarse = new CallSituation(situation.Target, situation.Target, situation.Target, situation.Target);
        return _sightings.Count < SightingsMax || _sightings.ContainsKey(situation) ? situation
            : _sightings.Count < 2 * SightingsMax || _sightings.ContainsKey(coarse) ? coarse
            : default;
    }

    /// <summary>Uses only operations that give equal results on all processors.</summary>
    private double InterestOf(Sighting seen, CallPoint point, CallSide side, CallEffect effect)
    {
        var (weight, sum) = (point.WeightOf(effect, side != CallSide.Before, allowed), 0.0);
        for (var index = 0; weight > 0 && index < seen.Traits.Length; index++)
        {
            var trait = seen.Traits[index];
            var perRun = Math.Max((double)trait.Count / Math.Max(_runCount, 1), 1);
            var wear = 1 + (4 * trait.Tries[IndexOf(side, effect)] / weight);

            // A target with many variants, as threads cause them, must not draw all the faults.
            var share = LevelWeights[trait.Level] / Math.Sqrt(seen.Traits[0].Variants[trait.Level]);
            share *= trait.IsUndisturbed || trait.Level == 0 ? 1 : DisturbedShare;
            sum += share / (wear * wear * perRun * Math.Sqrt(Math.Sqrt(perRun)));
        }
        return weight * sum;
    }

    private Trait[] TraitsOf(CallSituation situation)
    {
        long[] hashes = [situation.Target, situation.Site, situation.Pair, situation.Sequence];
        return [.. hashes.Distinct().Select((hash, level) =>
        {
            if (!_traits.TryGetValue((level, hash), out var trait))
            {
                _traits[(level, hash)] = trait = new Trait(level);
                _traits[(0, situation.Target)].Variants[level]++;
            }
            return trait;
        })];
    }

    private sealed class Trait(int level)
    {
        public int Level => level;

        public long Count { get; set; }

        /// <summary>True if the trait was seen before the first fault of a run.</summary>
        public bool IsUndisturbed { get; set; }

        public int[] Tries { get; } = new int[CallPoint.Effects.Count * Sides.Length];

        /// <summary>For a target: the number of its traits at each level.</summary>
        public int[] Variants { get; } = new int[LevelWeights.Length];
    }

    /// <summary>The calls of one situation, and how to reach one of them again.</summary>
    private sealed class Sighting(Trait[] traits)
    {
        public Trait[] Traits => traits;

        public long Count { get; set; }

        public required CallPoint Point { get; set; }

        public CallPoint? Previous { get; set; }

        public required ScenarioCase Way { get; set; }

        public long Faults { get; set; }
    }
}

/// <summary>The place of a fault, seen from an interesting call.</summary>
internal enum CallSide
{
    Before,
    After,

    /// <summary>Before the code that led to the call. Only a repetition of the run can aim there.</summary>
    AfterPrevious,
}
