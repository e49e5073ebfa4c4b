using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>
/// An entry of the simulator's event queue. An event with a <paramref name="Shard"/> is dropped when that
/// shard crashes. An event without a shard belongs to the simulator and survives every crash.
/// </summary>
public readonly record struct SimEvent(SimShard? Shard, IWork Work, long Token, SimEventKind Kind);
