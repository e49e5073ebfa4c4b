using Testbed.Foundation;
using Testbed.Models.Quorum;
using Steps = System.Collections.Generic.List<Testbed.Models.Checking.Transition<
    Testbed.Models.Replication.ReplicationState, Testbed.Models.Replication.ReplicationStep>>;

namespace Testbed.Models.Replication;

/// <summary>
/// Generates the controller's steps in the replication model, which treats the quorum as a single controller.
/// Each step method checks its preconditions, then adds the resulting states.
/// </summary>
internal sealed class ReplicationControllers(ReplicationBounds bounds, ReplicationRules rules)
{
    private readonly ReplicationElections _elections = new(bounds);

    public void AddSteps(ReplicationState state, NodeId id, Steps steps)
    {
        Alter(state, id, steps);
        if (state.Fenced.Has(id))
        {
            Unfence(state, id, steps);
        }
        else
        {
            Fence(state, id, steps);
            FenceAll(state, id, steps);
        }
        if (state.Crashes != bounds.Crashes)
        {
            var crashed = bounds.Crashes is null ? state : state with { Crashes = state.Crashes + 1 };
            for (var end = Offset.Zero; end <= state[id].Log.End; end += 1)
            {
                Crash(crashed, id, state[id].Log.Truncate(end), steps);
            }
        }
    }

    /// <summary>
    /// AlterPartition is a compare-and-set. It applies only if the partition epoch has not changed since the
    /// leader sent it.
    /// </summary>
    private void Alter(ReplicationState state, NodeId id, Steps steps)
    {
        if (state[id].Leading is not { } leading
            || state[id].Epoch != state.Partition.LeaderEpoch
            || (leading.Decision != state.Partition.Decision && !rules.AltersWithoutComparing))
        {
            return;
        }
        var isAllowed = leading.Asked.Except(state.Fenced) == leading.Asked || rules.AdmitsFenced;
        if (leading.Asked.Count > 0 && isAllowed)
        {
            Decide(ReplicationStepKind.Alter, state, id, leading.Asked, steps);
        }
        else if (leading.Proposed.Count > 0)
        {
            var refused = leading with
            {
                Proposed = default,
                Asked = rules.ForgetsEarlierRequests ? leading.Asked : default,
            };
            steps.Add(ReplicationStepKind.Refuse, state, id, state[id] with { Leading = refused });
        }
    }

    /// <summary>Fences a broker, which may still be running. This also covers a clean shutdown.</summary>
    private void Fence(ReplicationState state, NodeId id, Steps steps)
    {
        var fenced = state with { Fenced = state.Fenced.With(id) };
        var isr = state.Partition.Isr.Without(id);
        Decide(ReplicationStepKind.Fence, fenced, id, isr, steps);
    }

    /// <summary>
    /// Fences the whole ISR at once. This stands for a new controller that finds some ISR members down and
    /// has not heard from the others. In the model, each of the others is unfenced by its first heartbeat.
    /// </summary>
    private void FenceAll(ReplicationState state, NodeId id, Steps steps)
    {
        if (state.Partition.Leader == id && state.Partition.Isr.Count > 1)
        {
            var fenced = state with { Fenced = state.Fenced.Union(state.Partition.Isr) };
            Decide(ReplicationStepKind.FenceAll, fenced, id, isr: default, steps);
        }
    }

    private void Unfence(ReplicationState state, NodeId id, Steps steps)
    {
        var active = state with { Fenced = state.Fenced.Without(id) };
        Decide(ReplicationStepKind.Unfence, active, id, state.Partition.Isr, steps);
    }

    /// <summary>
    /// Crashes and restarts a broker in one step, because a broker that is down is equivalent to an idle one.
    /// The broker starts with the partition state as of its registration. Electing it while it is down is
    /// equivalent to electing it before the crash.
    /// </summary>
    private void Crash(ReplicationState state, NodeId id, QuorumModelLog log, Steps steps)
    {
        var unreliable = rules.KeepsUncleanReplicas ? default : default(ReplicaSet).With(id);
        var fenced = state with { Fenced = state.Fenced.With(id) };
        var forgotten = rules.AdmitsOldIncarnations ? fenced : Forget(fenced, id);
        foreach (var next in _elections.Next(fenced, state.Partition.Isr.Without(id), unreliable))
        {
            var node = new ReplicationNode
            {
                Epoch = next.LeaderEpoch,
                Log = log,
                Earlier = rules.CountsOldIncarnations ? state[id] with { Earlier = null } : null,
            };
            var decided = forgotten with { Partition = next };
            steps.Add(ReplicationStepKind.Crash, decided, id, node, next.Leader);
        }
    }

    private void Decide(
        ReplicationStepKind kind, ReplicationState state, NodeId id, ReplicaSet isr, Steps steps)
    {
        foreach (var next in _elections.Next(state, isr, unreliable: default))
        {
            steps.Add(kind, state with { Partition = next }, id, state[id], next.Leader);
        }
    }

    /// <summary>
    /// Invalidates the fetch offsets and AlterPartition requests that name a crashed follower, because its
    /// broker epoch has changed (KIP-903). A real leader may keep the old offset until the next fetch. The
    /// model omits this, because any resulting commit could also have happened before the crash.
    /// </summary>
    private ReplicationState Forget(ReplicationState state, NodeId id)
    {
        foreach (var peer in bounds.Nodes)
        {
            if (state[peer] is { Leading: { } leading } node)
            {
                var forgotten = leading with
                {
                    Asked = leading.Asked.Has(id) ? default : leading.Asked,
                    Fetched = leading.Fetched.SetItem(id.Value, Offset.None),
                };
                state = state.With(peer, node with { Leading = forgotten });
            }
        }
        return state;
    }
}
