using System.Linq;
using Steps = System.Collections.Generic.List<Testbed.Models.Checking.Transition<
    Testbed.Models.Transactions.TxnModelState, Testbed.Models.Transactions.TxnStep>>;

namespace Testbed.Models.Transactions;

/// <summary>
/// The steps of a partition's leader in the transaction model. A marker cancels a verification from the
/// moment of its confirmation. A broker cancels from the moment of its request, which allows fewer appends.
/// </summary>
internal sealed class TxnLeading(TxnBounds bounds, TxnRules rules)
{
    public void AddSteps(TxnModelState state, int partition, Steps steps)
    {
        var leader = state.Leaders[partition];
        for (var number = 0; number < state.Transactions.Length; number++)
        {
            var transaction = state.Transactions[number];
            var isDuplicate = leader.Stored.Has(number) && leader.Epoch == transaction.Epoch;
            if (transaction.Sent.Has(partition) && !isDuplicate)
            {
                OnBatch(state, number, partition, steps);
            }
        }
        foreach (var marker in state.Coordinator.Markers)
        {
            if (marker.Decision.Partitions.Has(partition) && CanAppend(leader, marker))
            {
                Mark(state, marker, partition, steps);
            }
        }
        if (bounds.ProducersExpire && leader is { Epoch: >= 0, Open.Count: 0 })
        {
            var after = state.With(partition, leader with { Epoch = -1, CoordinatorEpoch = 0 });
            steps.Add(new(new TxnStep(TxnStepKind.Expire, Partition: partition), after));
        }
    }

    /// <summary>
    /// A marker with the epoch of the open transaction belongs to the transaction before (KIP-1228).
    /// </summary>
    public bool CanAppend(ModelTxnLeader leader, ModelTxnMarker marker)
    {
        var mustBeNewer = leader.Open.Count > 0 && !rules.KeepsEpoch && !rules.AcceptsMarkersOfOpenEpoch;
        return marker.Decision.Epoch >= leader.Epoch + (mustBeNewer ? 1 : 0)
            && marker.CoordinatorEpoch >= leader.CoordinatorEpoch;
    }

    private void OnBatch(TxnModelState state, int number, int partition, Steps steps)
    {
        var (leader, epoch) = (state.Leaders[partition], state.Transactions[number].Epoch);
        var isConfirmed = leader.Confirmed.Has(number);
        if (epoch < leader.Epoch && !(isConfirmed && rules.VerifiesNonAtomically))
        {
            return;
        }
        var isOpen = leader.Open.Count > 0 && (epoch == leader.Epoch || rules.TrustsAnyOpenTransaction);
        if (isConfirmed || isOpen || rules.SkipsVerification)
        {
            var appended = leader with
            {
                Epoch = epoch,
                Confirmed = leader.Confirmed.Without(number),
                Open = leader.Open.With(number),
            };
            var step = new TxnStep(TxnStepKind.Append, number, partition);
            steps.Add(new(step, state.With(partition, appended)));
            return;
        }
        var isCurrent = state.Coordinator.Durable.CanConfirm(epoch, partition);
        if (isCurrent || state.Coordinator.Zombies.Any(zombie => zombie.CanConfirm(epoch, partition)))
        {
            var kind = isCurrent ? TxnStepKind.Confirm : TxnStepKind.ConfirmStale;
            var confirmed = leader with { Confirmed = leader.Confirmed.With(number) };
            steps.Add(new(new TxnStep(kind, number, partition), state.With(partition, confirmed)));
        }
    }

    /// <summary>Appends a marker. Only the coordinator that has sent it gets the acknowledgement.</summary>
    private void Mark(TxnModelState state, ModelTxnMarker marker, int partition, Steps steps)
    {
        var (leader, decision, coordinator) = (state.Leaders[partition], marker.Decision, state.Coordinator);
        var isCommit = decision.Outcome == TxnFate.Committed;
        var marked = new ModelTxnLeader(
            decision.Epoch,
            marker.CoordinatorEpoch,
            rules.KeepsVerificationAfterMarker || rules.VerifiesNonAtomically ? leader.Confirmed : default,
            Open: default,
            isCommit ? leader.Committed.Union(leader.Open) : leader.Committed,
            isCommit ? leader.Aborted : leader.Aborted.Union(leader.Open));
        if (marker == coordinator.Awaited)
        {
            coordinator = coordinator with { Unmarked = coordinator.Unmarked.Without(partition) };
        }
        var after = state.With(partition, marked) with { Coordinator = coordinator };
        steps.Add(new(new TxnStep(TxnStepKind.Mark, decision.Cause, partition, decision), after));
    }
}
