using System.Collections.Generic;
using System.Linq;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>Counts what the nodes of a protocol went through, in one run or in all runs.</summary>
internal sealed class ProtocolTally
{
    private readonly Dictionary<StepEffect, long> _faults = [];

    public long Messages { get; set; }

    public void Add(StepEffect effect, long count = 1) =>
        _faults[effect] = _faults.GetValueOrDefault(effect) + count;

    public void Add(ProtocolTally other)
    {
        Messages += other.Messages;
        other._faults.ToList().ForEach(one => Add(one.Key, one.Value));
    }

    public override string ToString() => CallWords.List(
    [
        CallWords.Count(Messages, "message"),
        $"{Sum(StepEffect.Lose, StepEffect.Delay, StepEffect.Repeat, StepEffect.OldMessage)} of them lost, "
            + "late or repeated",
        CallWords.Count(
            Sum(StepEffect.LoseType, StepEffect.Partition, StepEffect.OneWay, StepEffect.Stall), "partition"),
        CallWords.Count(Sum(StepEffect.Kill, StepEffect.PowerCut), "crash", "crashes"),
        CallWords.Count(Sum(StepEffect.Pause, StepEffect.SlowSync), "pause"),
        CallWords.Count(
            Sum(StepEffect.FastClock, StepEffect.SlowClock, StepEffect.ClockAhead, StepEffect.ClockBack),
            "wrong clock"),
    ]);

    private long Sum(params StepEffect[] effects) => effects.Sum(_faults.GetValueOrDefault);
}
