using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>
/// Observes a run step by step, to inspect nodes whenever their state may have changed. It must not affect
/// the run.
/// </summary>
public interface IStepWatcher
{
    /// <summary>Called when a node hits a mark (the coverage counter of a rare branch).</summary>
    void OnMark(World world, NodeId node, string name);

    /// <summary>
    /// Called after each event. <paramref name="node"/> is None if the event did not run on a node.
    /// </summary>
    void OnStepDone(World world, NodeId node);
}
