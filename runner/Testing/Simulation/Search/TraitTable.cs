using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Search;

/// <summary>
/// Counts the traits of calls, and the faults that were tried at them. A fault at a call is interesting if
/// one trait of the call is rare and has seldom met that fault.
/// </summary>
internal sealed class TraitTable(ClusterFaults allowed)
{
    private const int TraitsMax = 1_000;    // of each kind; bounds the memory
    private const double ReachedWeight = 2;    // the user has said that the situation matters

    /// <summary>For the hashes of <see cref="CallSituation"/>. Mere timing varies the later ones.</summary>
    private static readonly double[] SituationWeights = [1, 0.6, 0.6, 0.15];

    /// <summary>For the first, second and third call after a branch.</summary>
    private static readonly double[] BranchWeights = [1, 0.4, 0.2];

    private readonly OrderedDictionary<long, CallTrait>[] _traits =
    [
        .. SituationWeights.Concat(BranchWeights)
            .Select(static _ => new OrderedDictionary<long, CallTrait>()),
    ];

    private readonly Dictionary<int, TraitFrequency> _branches = [];
    private readonly OrderedDictionary<long, CallShapes> _shapes = [];    // by target
    private readonly OrderedDictionary<long, CallTrait> _reached = [];    // by the name of a Sometimes

    public ClusterFaults Allowed => allowed;

    /// <summary>The number of runs whose calls the table counts.</summary>
    public int RunCount { get; set; }

    public IEnumerable<CallTrait> All => _traits.SelectMany(static kind => kind.Values)
        .Concat(_shapes.Values.SelectMany(static shapes => shapes.Traits))
        .Concat(_reached.Values);

    /// <summary>Returns a table that one further run can change on its own thread.</summary>
    public TraitTable CopyForRun()
    {
        var copy = new TraitTable(allowed) { RunCount = RunCount + 1 };
        foreach (var (id, frequency) in _branches)
        {
            copy._branches.Add(id, frequency.Copy());
        }
        foreach (var (target, shapes) in _shapes)
        {
            copy._shapes.Add(target, shapes.Copy());
        }
        foreach (var (name, trait) in _reached)
        {
            copy._reached.Add(name, trait.Copy());
        }
        for (var kind = 0; kind < _traits.Length; kind++)
        {
            foreach (var (key, trait) in _traits[kind])
            {
                var shared = kind < SituationWeights.Length ? null : copy._branches[(int)key];
                copy._traits[kind].Add(key, trait.Copy(shared));
            }
        }
        return copy;
    }

    /// <summary>Counts a call.</summary>
    /// <param name="call">The call.</param>
    /// <param name="previous">The call before it in the same process, if any.</param>
    public CallSighting See(CallFacts call, CallSighting? previous)
    {
        var faults = call.Faults;
        var (target, site, pair, sequence) = call.Situation;

        // The start of a process makes its first call rare, which is no reason for faults.
        long[] hashes = previous is null ? [target] : [target, site, pair, sequence];
        int?[] branches = previous is null
            ? []
            : [Rarest(call.Branches, faults == 0), .. previous.Branches.Take(BranchWeights.Length - 1)];
        var situation = hashes.Select((hash, kind) => Find(_traits[kind], hash, SituationWeights[kind], null))
            .Append(ShapeOf(call))
            .OfType<CallTrait>()
            .ToList();
        situation.ForEach(trait => trait.Frequency.Add(faults == 0));

        // Unlike other traits, a Sometimes is worth no less if only faults lead to it.
        var reached = call.Reached.Select(name => Find(_reached, name, ReachedWeight, null))
            .OfType<CallTrait>()
            .ToList();
        reached.ForEach(static trait => trait.Frequency.Add(isUndisturbed: true));
        var code = branches.Select((branch, distance) => branch is { } id
            ? Find(_traits[SituationWeights.Length + distance], id, BranchWeights[distance], _branches[id])
            : null);
        return new CallSighting(call, [.. situation, .. reached, .. code.OfType<CallTrait>()], branches);
    }

    public double InterestOf(CallSighting seen, CallSide side, CallEffect effect)
    {
        var point = side switch
        {
            CallSide.AfterPrevious => effect == CallEffect.Kill ? seen.Facts.Previous : null,
            CallSide.BeforePrevious =>
                effect == CallEffect.Hang && seen.Point.Overlaps ? seen.Facts.Previous : null,
            _ => seen.Point,
        };
        var isAfter = side is CallSide.After or CallSide.AfterPrevious;
        var (weight, best) = (point?.WeightOf(effect, isAfter, allowed) ?? 0, 0.0);
        foreach (var trait in weight > 0 ? seen.Traits : [])
        {
            best = Math.Max(best, trait.InterestOf(side, effect, point!.WearOf(effect), RunCount));
        }
        return weight * best;
    }

    /// <summary>Counts the branches, and returns the rarest; null if there is none.</summary>
    private int? Rarest(int[] branches, bool isUndisturbed)
    {
        foreach (var id in branches)
        {
            (_branches[id] = _branches.GetValueOrDefault(id) ?? new TraitFrequency()).Add(isUndisturbed);
        }
        return branches.Length == 0 ? null : branches.MinBy(id => (_branches[id].Count, id));
    }

    private CallTrait? ShapeOf(CallFacts call)
    {
        if (!_shapes.TryGetValue(call.Situation.Target, out var shapes) && _shapes.Count < TraitsMax)
        {
            _shapes[call.Situation.Target] = shapes = new CallShapes();
        }
        return shapes?.Find(call.Text);
    }

    /// <summary>Adds the trait if it is new. Returns null if there is no room for it.</summary>
    private static CallTrait? Find(
        OrderedDictionary<long, CallTrait> kind, long key, double weight, TraitFrequency? shared)
    {
        if (!kind.TryGetValue(key, out var trait) && kind.Count < TraitsMax)
        {
            kind[key] = trait = new CallTrait(weight, shared ?? new TraitFrequency());
        }
        return trait;
    }
}
