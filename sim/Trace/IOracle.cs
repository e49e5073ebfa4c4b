using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>
/// Checks a promise by observing, in order, the trace events of all nodes and of the simulator. Reports a
/// violation with <see cref="World.Fail"/>, which ends the run after the current unit of work.
/// </summary>
public interface IOracle
{
    /// <summary>
    /// False if the oracle ignores the events of each append and fetch, which are most events of a run:
    /// BatchAppended, LogWritten, FollowerFetched, HighWatermarkMoved and AppendAcknowledged.
    /// </summary>
    bool ReadsAppends => true;

    /// <summary>
    /// Called for each trace event of a node, including <see cref="NodeStarted"/> and
    /// <see cref="NodeCrashed"/>. <paramref name="time"/> is simulation time.
    /// </summary>
    void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened);
}
