using Testbed.Foundation;

namespace Testbed.Sim.Faults;

/// <summary>Trace event: a fault has ended, because its duration or the run's fault phase is over.</summary>
public readonly record struct FaultEnded(int Fault) : ITraceEvent
{
    public string Name => "fault-ended";

    public void Describe(ITraceFields fields) => fields.Add("fault", Fault);
}
