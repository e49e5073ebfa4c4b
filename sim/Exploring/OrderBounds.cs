using Testbed.Foundation;

namespace Testbed.Sim.Exploring;

/// <summary>Limits how far a strategy may deviate from running events in time order.</summary>
/// <param name="LateTicksMax">The longest delay of an event, in ticks of 100 ns.</param>
/// <param name="From">The time at which reordering starts.</param>
/// <param name="End">
/// The time at which reordering ends. No node is slowed down afterwards, so a run that still does not finish
/// really hangs.
/// </param>
/// <param name="HasOwnTimes">Whether each node and each connection advances its time separately.</param>
public readonly record struct OrderBounds(
    long LateTicksMax, Instant From, Instant End, bool HasOwnTimes = false);
