using Testbed.Foundation;

namespace Testbed.Sim.Oracles;

/// <summary>A procedure has given a stopped node empty disks.</summary>
internal readonly record struct DisksReplaced : ITraceEvent
{
    public string Name => "disks-replaced";

    public void Describe(ITraceFields fields)
    {
    }
}
