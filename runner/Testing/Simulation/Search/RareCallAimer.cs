using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Scenarios;

namespace Testbed.Testing.Simulation.Search;

/// <summary>
/// Chooses the aimed faults of one run, each with a chance in proportion to its interest. A call that no
/// earlier run has made is therefore likely to be hit at once.
/// </summary>
/// <remarks>
/// The search prefers calls that are rare and have not met the fault yet. It tells calls apart by their topic
/// or route, by the words in their data, by the calls before them, and by waits in between. In a compiled
/// program it also sees the branches of your own projects.
/// </remarks>
internal sealed class RareCallAimer : IAimer
{
    public const int FaultsMax = 6;

    private const double ChanceMax = 0.6;
    private const double FirstInterest = 100;    // assumed for a run while no call is known
    private const int Resolution = 1_000_000;
    private const int FlakyOneIn = 8;

    private readonly Dictionary<ProcessHost, CallSighting> _previous = [];
    private readonly Dictionary<ServiceCall, CallSighting> _seen = [];
    private readonly TraitTable _traits;
    private readonly Prng _random;
    private readonly double _scale;
    private ScenarioCase _way;    // the run with the aimed faults that have begun
    private bool _hasChosenLast;

    /// <param name="coverage">The knowledge from earlier runs, of which this run gets a copy.</param>
    /// <param name="one">The run.</param>
    /// <param name="faults">The number of faults to add on average.</param>
    /// <param name="random">Used for nothing else during the run.</param>
    public RareCallAimer(CallCoverage coverage, ScenarioCase one, double faults, Prng random)
    {
        (_traits, _way, _random) = (coverage.Traits.CopyForRun(), one, random);
        _scale = faults / (coverage.InterestOfRun() is > 0 and var interest ? interest : FirstInterest);
    }

    /// <summary>Whether HTTP calls are also delayed and lose responses at random.</summary>
    public bool HasFlakyHttp { get; init; }

    /// <summary>Chooses all faults of the run instead; null for a usual run.</summary>
    public RestartStorm? Storm { get; init; }

    /// <summary>The calls that a fault could have hit, in order.</summary>
    public List<CallFacts> Calls { get; } = [];

    public void Observe(ServiceCall call)
    {
        var hits = call.Host.Aimed.Hits;
        if (_way.Aimed.Count != hits.Count)
        {
            _way = _way with { Aimed = hits.ConvertAll(static hit => hit.Fault) };
        }
        var previous = _previous.GetValueOrDefault(call.Host);
        Calls.Add(new CallFacts(call, previous?.Facts, _way));
        _previous[call.Host] = _seen[call] = _traits.See(Calls[^1], previous);
    }

    public AtCall? Choose(ServiceCall call, bool isAfter)
    {
        if (Storm is not null)
        {
            return !isAfter && _seen.GetValueOrDefault(call) is { Point.SuitsStorm: true }
                ? Storm.Choose(call)
                : null;
        }
        if (_hasChosenLast || call.Host.Aimed.Hits.Count >= FaultsMax
            || !_seen.TryGetValue(call, out var seen))
        {
            return null;
        }
        var (point, side) = (seen.Point, isAfter ? CallSide.After : CallSide.Before);
        var chances = CallPoint.Effects
            .Select(effect => _scale * _traits.InterestOf(seen, side, effect))
            .ToList();
        var drawn = Math.Max(chances.Sum() / ChanceMax, 1) * _random.Below(Resolution) / Resolution;
        foreach (var (effect, chance) in CallPoint.Effects.Zip(chances))
        {
            drawn -= chance;
            if (drawn < 0)
            {
                seen.Facts.Tries.Add((side, effect));
                _hasChosenLast = point.MustBeLast(effect);
                return seen.Try(side, effect, _random);
            }
        }
        var flaw = _random.Chance(1, 2) ? CallEffect.Delay : CallEffect.LoseResponse;
        return HasFlakyHttp && call.Kind == ServiceCallKind.Http && _random.Chance(1, FlakyOneIn)
            && point.WeightOf(flaw, isAfter, _traits.Allowed) > 0
            ? point.Draw(flaw, isAfter, _random)
            : null;
    }
}
