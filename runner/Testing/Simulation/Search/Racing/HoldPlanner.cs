using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Accesses;
using Testbed.Testing.Simulation.Races;
using Testbed.Testing.Simulation.Scenarios;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Search;

/// <summary>
/// Plans the runs that hold the earlier access of a pair until the later one has happened. A run either holds
/// each visit with new inputs, or returns to the visit at which an earlier run has shown the pair.
/// </summary>
internal sealed class HoldPlanner(RacePairs pairs, ScenarioSettings settings)
{
    private const int PairsPerRunMax = 8;
    private const int SitesPerPair = 12;    // a program with more sites gets more pairs in a run
    private const int SeedsMax = 1_000_000;
    private const long LongMs = 12_000;
    private const long ShortMs = 50;

    /// <summary>Dense inputs meet each other. Sparse ones meet timers, and leave room for faults.</summary>
    private static readonly long[] DurationsMs = [4_000, 8_000, 8_000, 30_000];

    /// <summary>For each site, the shortest hold whose mere delay has failed the test.</summary>
    public OrderedDictionary<AccessSite, long> HarmfulDelaysMs { get; } = [];

    /// <summary>Returns a run with new inputs, and without faults, whose redeliveries repair much.</summary>
    public ScenarioCase Calm(ScenarioCase one, Prng random) => one with
    {
        Seed = (ulong)random.Below(SeedsMax),
        Inputs = one.HasBacklog ? one.Inputs : $"{settings.EndSize}",
        Faults = [],
        Aimed = [],
        DurationMs = DurationsMs[random.Below(DurationsMs.Length)],
    };

    /// <summary>Returns null if no pair deserves a further run.</summary>
    public (ScenarioCase Case, List<RacePair> Pairs)? Next(Prng random)
    {
        var ranked = pairs.Ranked();
        if (ranked is not [var lead, ..])
        {
            return null;
        }
        return HoldsEachVisit(lead, random) ? AtEachVisit(ranked, random) : AtKnownVisit(ranked, random);
    }

    public void OnHarmfulDelay(ThreadHold hold)
    {
        var (site, ms) = (hold.Access.Site, hold.LengthTicks / Instant.TicksPerMs);
        HarmfulDelaysMs[site] = Math.Min(ms, HarmfulDelaysMs.GetValueOrDefault(site, ms));
    }

    private static bool HoldsEachVisit(RacePair pair, Prng random) => pair switch
    {
        { IsEveryday: false } => false,
        { HasNewExample: false } => true,
        { IsCommon: false } => false,
        { IsClose: true } => pair.TryCount == 0 || random.Chance(3, 4),
        _ => pair.WasMet && random.Chance(1, 2),
    };

    private (ScenarioCase, List<RacePair>) AtEachVisit(List<RacePair> ranked, Prng random)
    {
        var lead = ranked[0];
        var taken = Take(
            ranked.Where(pair => pair == lead || pair is { IsCommon: true, IsEveryday: true, IsClose: true }),
            static (one, other) => one.Hinders(other));

        // Long holds pile up the inputs, so only one pair gets them.
        var isLong = !lead.IsClose || (lead.TryCount > 0 && random.Chance(1, 3));
        var holds = taken.ConvertAll(pair => HoldOf(pair, pair == lead && isLong ? LongMs : ShortMs, random));
        return (Calm(lead.Latest.Case, random) with { Holds = holds }, taken);
    }

    private (ScenarioCase, List<RacePair>) AtKnownVisit(List<RacePair> ranked, Prng random)
    {
        var example = ranked[0].TakeExample();
        var one = example.Case;
        var takesLast = ranked[0].WasMet && one.Holds is [] && random.Chance(2, 3);
        var seen = takesLast ? example.Seen.Last : example.Seen.All;
        var lead = seen[ranked[0].Sites];

        // An earlier hold would move the visit, and later faults could repair its harm.
        var taken = Take(
            ranked.Where(pair => seen.TryGetValue(pair.Sites, out var other)
                && other.AimedCount == lead.AimedCount && other.At >= lead.At),
            (first, second) => first.Held == second.Held || Overlap(seen[first.Sites], seen[second.Sites]));
        var holds = taken.ConvertAll(pair => HoldOf(pair, ShortMs + (2 * seen[pair.Sites].GapMs), random) with
        {
            Nth = seen[pair.Sites].Nth,
            HoldsMax = pair == taken[0] && one.Holds is [] ? ThreadHolds.Many : 1,
        });
        one = one with { Aimed = [.. one.Aimed.Take(lead.AimedCount)], Holds = [.. one.Holds, .. holds] };
        return (one, taken);
    }

    private static bool Overlap(PairSighting one, PairSighting other) =>
        one.At < other.At.PlusMs(ShortMs + (2 * other.GapMs))
            && other.At < one.At.PlusMs(ShortMs + (2 * one.GapMs));

    /// <summary>Takes the first pairs that do not hinder each other.</summary>
    private List<RacePair> Take(IEnumerable<RacePair> candidates, Func<RacePair, RacePair, bool> hinders)
    {
        var count = Math.Min(1 + (pairs.Sites.Count / SitesPerPair), PairsPerRunMax);
        List<RacePair> taken = [];
        foreach (var candidate in candidates)
        {
            if (taken.Count < count && !taken.Exists(one => hinders(one, candidate)))
            {
                taken.Add(candidate);
            }
        }
        return taken;
    }

    private HeldThread HoldOf(RacePair pair, long forMs, Prng random)
    {
        var msMax = HarmfulDelaysMs.TryGetValue(pair.Held, out var harmfulMs) ? harmfulMs / 4 : LongMs;
        var afterMs = random.Chance(1, 2) ? PendingTimers.SliceMs : 0;
        return new(pair.Held.Id, 1, ThreadHolds.Many, Math.Min(forMs, msMax), afterMs)
        {
            Rival = pair.Rival.Id,
        };
    }
}
