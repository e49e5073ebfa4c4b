namespace Testbed.Sim;

/// <summary>The verbosity of trace lines. Each level includes the previous level.</summary>
public enum TraceDetail
{
    /// <summary>The trace events that nodes and the simulator emit.</summary>
    Facts,

    /// <summary>Adds disk and network operations.</summary>
    Operations,

    /// <summary>Adds every executed event of the queue, to show the input of the trace hash.</summary>
    Events,
}
