using System.Collections.Generic;
using System.Linq;

namespace Testbed.Sim.Exploring;

/// <summary>Replays recorded choices, and otherwise runs events in time order.</summary>
public sealed class GivenChoice(IEnumerable<OrderPick> picks) : IEventChoice
{
    private readonly Dictionary<long, int> _picks = picks.ToDictionary(
        static pick => pick.At, static pick => pick.Take);

    public int Choose(IReadOnlyList<ReadyEvent> ready, long at)
    {
        var pick = _picks.GetValueOrDefault(at);
        return pick < ready.Count ? pick : 0;
    }
}
