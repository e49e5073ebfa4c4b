namespace Testbed.Foundation;

/// <summary>
/// Receives all events that the engine reports. It feeds logs, metrics, the trace hash and the simulator's
/// oracles (correctness checkers). The engine's behavior must not depend on the listeners.
/// </summary>
public interface ITrace
{
    /// <summary>False if there is no listener, so that callers can skip building an event.</summary>
    bool IsListening { get; }

    void Emit<T>(in T happened)
        where T : struct, ITraceEvent;

    /// <summary>
    /// Increments a mark, the coverage counter of a rare branch. A sweep (a series of simulated runs) fails
    /// if it never reaches a required mark.
    /// </summary>
    void Mark(string name);
}
