using Testbed.Foundation;
using Testbed.Models.Checking;
using Steps = System.Collections.Generic.List<
    Testbed.Models.Checking.Transition<Testbed.Models.Quorum.QuorumState, Testbed.Models.Quorum.QuorumStep>>;

namespace Testbed.Models.Quorum;

/// <summary>Adds a step and its resulting state to the model checker's list of possible steps.</summary>
internal static class QuorumStepping
{
    /// <summary>Adds a step that leads to <paramref name="state"/> with one node replaced.</summary>
    public static void Add(
        this Steps steps,
        QuorumStepKind kind,
        QuorumState state,
        NodeId id,
        QuorumNode node,
        NodeId? peer = null)
    {
        var end = kind == QuorumStepKind.Commit ? node.HighWatermark : node.Log.End;
        var step = new QuorumStep(kind, id, peer ?? NodeId.None, node.Epoch, end);
        steps.Add(new Transition<QuorumState, QuorumStep>(step, state.With(id, node)));
    }
}
