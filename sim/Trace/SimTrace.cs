using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>
/// Forwards one incarnation's trace events and marks to the simulator. Tracing is on until the node crashes,
/// because every event enters the trace hash.
/// </summary>
internal sealed class SimTrace(SimShard shard) : ITrace
{
    public bool IsListening => shard.IsAlive;

    public void Emit<T>(in T happened)
        where T : struct, ITraceEvent
    {
        if (shard.MayAct())
        {
            shard.World.Trace.Fact(shard.Id.Node, in happened);
        }
    }

    public void Mark(string name)
    {
        if (shard.MayAct())
        {
            shard.World.Trace.Mark(shard.Id.Node, name);
        }
    }
}
