using System;
using Testbed.Foundation;
using Testbed.Sim.Faults;

namespace Testbed.Testing.Simulation;

/// <summary>One call of a run, and how to reach it again.</summary>
/// <param name="Point">The call.</param>
/// <param name="Previous">The call before it in the same process, if any.</param>
/// <param name="Way">The run, with the aimed faults that came before the call.</param>
/// <param name="Faults">The number of all faults before the call.</param>
/// <param name="Traits">The traits of the call.</param>
/// <param name="Branches">The rarest branch before this call, and before each of the last calls.</param>
internal sealed record CallSighting(
    CallPoint Point, CallPoint? Previous, ScenarioCase Way, long Faults, CallTrait[] Traits, int?[] Branches)
{
    /// <summary>Draws a fault, and counts it as tried.</summary>
    public AtCall Try(CallSide side, CallEffect effect, Prng random)
    {
        Array.ForEach(Traits, trait => trait.OnTried(side, effect));
        return (side is CallSide.Before or CallSide.After ? Point : Previous!)
            .Draw(effect, side is CallSide.After or CallSide.AfterPrevious, random);
    }
}
