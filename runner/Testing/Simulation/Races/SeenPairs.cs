using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Testing.Simulation.Accesses;

namespace Testbed.Testing.Simulation.Races;

/// <summary>The pairs of sites that may race in one run, each with the visit that came closest.</summary>
internal sealed class SeenPairs
{
    public OrderedDictionary<SitePair, PairSighting> All { get; } = [];

    /// <summary>The last visit of each pair, whose harm no later input repairs.</summary>
    public OrderedDictionary<SitePair, PairSighting> Last { get; } = [];

    /// <summary>The sites of all pairs.</summary>
    public HashSet<AccessSite> Sites { get; } = [];

    /// <summary>Prefers a visit that no fault has preceded, and then a short gap.</summary>
    public void Add(AccessSite earlier, in MemoryAccess later, PairSighting sighting)
    {
        var pair = new SitePair(earlier, later.Site);
        if (!All.TryGetValue(pair, out var known))
        {
            Sites.UnionWith([earlier, later.Site]);
            var isPlain = earlier.Kind != AccessKind.Peek && later.IsOnPlainCollection;
            known = sighting with { IsSuspect = isPlain };
        }
        Last[pair] = sighting;
        var isCloser = sighting.GapMs < known.GapMs && (known.Faults > 0 || sighting.Faults == 0);
        All[pair] = (isCloser ? sighting : known) with { IsSuspect = known.IsSuspect || sighting.IsSuspect };
    }
}

/// <summary>Two sites whose order a hold of the earlier one may reverse.</summary>
internal readonly record struct SitePair(AccessSite Held, AccessSite Rival);

/// <summary>One occurrence of a pair.</summary>
/// <param name="Nth">The number of the earlier site's visit.</param>
/// <param name="At">The time of that visit.</param>
/// <param name="GapMs">The time until the later access.</param>
internal readonly record struct PairSighting(int Nth, Instant At, long GapMs)
{
    /// <summary>The number of all faults before the later access.</summary>
    public long Faults { get; init; }

    /// <summary>The number of the aimed faults among them.</summary>
    public int AimedCount { get; init; }

    /// <summary>
    /// True for calls on a plain collection, and if the earlier access has followed another shared one
    /// without a wait. The other pairs can also change their order without a hold.
    /// </summary>
    public bool IsSuspect { get; init; }
}
