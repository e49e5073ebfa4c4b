using System;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Search;

/// <summary>One call of a run, with its traits in one <see cref="TraitTable"/>.</summary>
/// <param name="Facts">The call.</param>
/// <param name="Traits">The traits of the call.</param>
/// <param name="Branches">The rarest branch before this call, and before each of the last calls.</param>
internal sealed record CallSighting(CallFacts Facts, CallTrait[] Traits, int?[] Branches)
{
    public CallPoint Point => Facts.Point;

    /// <summary>Draws a fault, and counts it as tried.</summary>
    public AtCall Try(CallSide side, CallEffect effect, Prng random)
    {
        OnTried(side, effect);
        return (side is CallSide.Before or CallSide.After ? Point : Facts.Previous!)
            .Draw(effect, side is CallSide.After or CallSide.AfterPrevious, random);
    }

    public void OnTried(CallSide side, CallEffect effect) =>
        Array.ForEach(Traits, trait => trait.OnTried(side, effect));
}
