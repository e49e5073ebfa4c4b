using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Simulation.Accesses;
using Testbed.Testing.Simulation.Matching;
using Testbed.Testing.Simulation.Races;
using Testbed.Testing.Simulation.Scenarios;

namespace Testbed.Testing.Simulation.Search;

/// <summary>Remembers over all runs of a test which accesses may race, and which were tried.</summary>
/// <remarks>
/// In the simulator a thread runs until it waits, so a race between two waits never happens by itself. To try
/// a switch of threads at every access would take far too many runs. The search therefore first finds the few
/// places where a switch can matter, and then aims at them. For example, two handlers run ++Count:
/// <code>
/// an ordinary run                   a run that holds A before its write
/// A reads 0, and writes 1           A reads 0, and is held
/// B reads 1, and writes 2           B reads 0, and writes 1
///                                   A writes 1, so one update is lost
/// </code>
/// In the ordinary run, <see cref="PairFinder"/> sees that A's write and B's read use the same memory, and
/// that neither a lock nor a signal orders them. Their two sites, which are places in the code, form a pair.
/// The earlier one is the held site, and the later one is its rival.
/// <para>
/// This class collects the pairs of all runs, each with some runs that have shown it, and ranks them. Pairs
/// in the user's own code come first, as do those that hold a write. Each try lowers the rank of a pair, and
/// of all others with the same held site. <see cref="HoldPlanner"/> takes the best pairs for the next run,
/// and <see cref="OnTried"/> notes whether their rivals came during the holds. A pair is given up after a few
/// tries, and sooner if its rival never comes, since something unseen, such as a queue, may order the two.
/// A pair is only a suspicion: the test fails only if the reversed order leads to a wrong outcome.
/// </para>
/// </remarks>
/// <param name="excluded">See <see cref="ScenarioSettings.NoHoldsIn"/>.</param>
internal sealed class RacePairs(IReadOnlyList<string> excluded)
{
    private const int PairsMax = 5_000;

    private readonly OrderedDictionary<SitePair, RacePair> _pairs = [];
    private readonly Dictionary<AccessSite, int> _runCounts = [];    // of the runs that have held a site
    private readonly HashSet<string> _usedExclusions = [];
    private readonly Dictionary<AccessSite, List<string>> _exclusions = [];
    private readonly HashSet<int> _visitedWithoutHolds = [];    // the indexes of sites

    public IReadOnlyCollection<RacePair> All => _pairs.Values;

    /// <summary>The sites of all pairs at which threads may be held.</summary>
    public HashSet<AccessSite> Sites { get; } = [];

    public IEnumerable<string> UnusedExclusions => excluded.Except(_usedExclusions);

    /// <summary>The pairs that deserve a further run, the most promising first.</summary>
    public List<RacePair> Ranked() =>
    [
        .. All.Where(static pair => !pair.IsExhausted)
            .OrderByDescending(pair => pair.Interest / (1 + _runCounts.GetValueOrDefault(pair.Held))),
    ];

    /// <summary>
    /// Whether passing runs have made both accesses independently of each other. A rival that only runs with
    /// holds have reached may be the handler of a timeout, and does not count.
    /// </summary>
    public bool AreIndependent(AccessSite held, AccessSite rival) =>
        HasPair(held, rival) && _visitedWithoutHolds.Contains(rival.Index);

    public void OnVisitedWithoutHolds(IEnumerable<int> sites) => _visitedWithoutHolds.UnionWith(sites);

    public void Learn(ScenarioCase one, int runNumber, SeenPairs seen)
    {
        foreach (var (sites, sighting) in seen.All)
        {
            var example = new PairExample(one, runNumber, seen, sighting);
            if (_pairs.TryGetValue(sites, out var known))
            {
                known.Add(example);
            }
            else if (_pairs.Count < PairsMax)
            {
                Add(new RacePair(sites, example));
            }
        }
    }

    /// <summary>
    /// Adds the pairs that only a hold has shown. An object that lives within one turn, such as an open
    /// iterator, meets no other thread in an ordinary run.
    /// </summary>
    public void LearnFromHolds(Trial passed)
    {
        var holds = passed.Run.Holds;
        foreach (var (sites, sighting) in holds.Pairs!.All)
        {
            if (_pairs.Count < PairsMax && !HasPair(sites.Held, sites.Rival))
            {
                var earlier = holds.Through(holds.Begun.Count(hold => hold.BeganAt <= sighting.At));
                var disturbed = sighting with { Faults = sighting.Faults + 1 };
                var one = passed.Case with { Holds = earlier };
                Add(new RacePair(sites, new PairExample(one, RunNumber: 0, holds.Pairs, disturbed)));
            }
        }
    }

    /// <summary>Counts a run with holds.</summary>
    /// <param name="aimedAt">The pairs that the run was meant to reverse.</param>
    /// <param name="holds">The holds that have begun.</param>
    public void OnTried(IReadOnlyList<RacePair> aimedAt, List<ThreadHold> holds)
    {
        var bySite = holds.ToLookup(static hold => hold.Access.Site);
        foreach (var same in bySite)
        {
            _runCounts[same.Key] = _runCounts.GetValueOrDefault(same.Key) + 1;
        }
        foreach (var pair in All)
        {
            var own = bySite[pair.Held];
            var isMet = own.Any(hold => hold.Rivals.Exists(rival => rival.Site == pair.Rival));

            // The holds for the first pair may have spoiled those for the others.
            var isFairTry = aimedAt.Contains(pair) && (pair == aimedAt[0] || pair.TryCount == 0);
            pair.TryCount += isMet || isFairTry ? 1 : 0;
            pair.WasMet |= isMet;
            pair.WasHeld |= isMet || own.Any(hold => hold.Fault.Rival == pair.Rival.Id);
        }
    }

    private void Add(RacePair pair)
    {
        var exclusions = ExclusionsOf(pair.Held);
        _usedExclusions.UnionWith(exclusions);
        if (exclusions is [])
        {
            _pairs.Add(pair.Sites, pair);
            Sites.UnionWith(ExclusionsOf(pair.Rival) is [] ? [pair.Held, pair.Rival] : [pair.Held]);
        }
    }

    private bool HasPair(AccessSite one, AccessSite other) =>
        _pairs.ContainsKey(new(one, other)) || _pairs.ContainsKey(new(other, one));

    private List<string> ExclusionsOf(AccessSite site)
    {
        if (!_exclusions.TryGetValue(site, out var names))
        {
            names = [.. excluded.Where(name => Excludes(name, site))];
            _exclusions.Add(site, names);
        }
        return names;
    }

    private static bool Excludes(string name, AccessSite site) =>
        Wildcards.Match(name, site.Assembly) || Wildcards.Match($"{name}|{name}.*", site.Method);
}
