using Testbed.Foundation;
using Testbed.Models.Checking;
using Steps = System.Collections.Generic.List<Testbed.Models.Checking.Transition<
    Testbed.Models.Replication.ReplicationState, Testbed.Models.Replication.ReplicationStep>>;

namespace Testbed.Models.Replication;

/// <summary>Adds a step and its resulting state to the model checker's list of possible steps.</summary>
internal static class ReplicationStepping
{
    /// <summary>Adds a step that leads to <paramref name="state"/> with one node replaced.</summary>
    public static void Add(
        this Steps steps,
        ReplicationStepKind kind,
        ReplicationState state,
        NodeId id,
        ReplicationNode node,
        NodeId? peer = null)
    {
        var end = kind == ReplicationStepKind.Commit ? node.HighWatermark : node.Log.End;
        var isr = kind == ReplicationStepKind.Propose ? node.Leading!.Proposed
            : kind == ReplicationStepKind.Learn && node.Leading is { } leading ? leading.Isr
            : state.Partition.Isr;
        var step = new ReplicationStep(kind, id, peer ?? NodeId.None, node.Epoch, end, isr);
        steps.Add(new Transition<ReplicationState, ReplicationStep>(step, state.With(id, node)));
    }
}
