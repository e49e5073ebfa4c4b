using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Sim.Exploring;

/// <summary>
/// Runs events in time order, except at a few random times. Finds bugs that need a single late event.
/// </summary>
/// <param name="chance">The random source of the choices.</param>
/// <param name="moments">The times at which an event other than the earliest is chosen.</param>
public sealed class FewChoice(Prng chance, RandomMoments moments) : IEventChoice
{
    public int Choose(IReadOnlyList<ReadyEvent> ready, long at) =>
        moments.TryPass(ready[0].Due) ? 1 + chance.Below(ready.Count - 1) : 0;
}
