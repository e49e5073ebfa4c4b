using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Clients;
using Testbed.Testing.Simulation.Scenarios;

namespace Testbed.Testing.Simulation.Search;

/// <summary>
/// Knows for each topic of the services the simplest run that writes to it. A topic for dead letters may get
/// a record only after a fault, so a hazard at that write needs the fault too.
/// </summary>
internal sealed class WrittenTopics
{
    private readonly OrderedDictionary<string, Way> _ways = [];

    /// <param name="passed">A usual run.</param>
    /// <param name="calm">That run without its faults.</param>
    /// <param name="inputRank">Tells how well its inputs suit a hazard. The lowest rank wins.</param>
    public void Learn(Trial passed, ScenarioCase calm, (int, int) inputRank)
    {
        foreach (var (topic, first) in ClientFacts.Of(passed.Run.Parts).FirstWrites)
        {
            var aimed = passed.Case.Aimed.Take(first.AimedCount).ToList();
            var one = first.FaultCount == 0 ? calm : passed.Case with { Aimed = aimed };

            // After a long fault, a redelivery may hide a loss.
            var rank = (first.FaultCount, aimed.Sum(static fault => fault.ForMs), inputRank);
            if (!_ways.TryGetValue(topic, out var known) || rank.CompareTo(known.Rank) < 0)
            {
                _ways[topic] = new Way(one, first.MayLoseSequence, rank);
            }
        }
    }

    /// <summary>Returns the topics at which such an error can happen, with their runs.</summary>
    public IEnumerable<(string Topic, ScenarioCase Case)> For(HazardKind kind) => _ways
        .Where(way => kind != HazardKind.FatalError || way.Value.MayLoseSequence)
        .Select(static way => (way.Key, way.Value.Case));

    private sealed record Way(ScenarioCase Case, bool MayLoseSequence, (long, long, (int, int)) Rank);
}
