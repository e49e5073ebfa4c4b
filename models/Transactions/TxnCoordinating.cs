using static Testbed.Models.Transactions.ModelTxnStatus;
using Steps = System.Collections.Generic.List<Testbed.Models.Checking.Transition<
    Testbed.Models.Transactions.TxnModelState, Testbed.Models.Transactions.TxnStep>>;

namespace Testbed.Models.Transactions;

/// <summary>
/// The steps of the coordinator in the transaction model. <see cref="TxnRecordRules"/> has the transitions.
/// </summary>
internal sealed class TxnCoordinating(TxnBounds bounds, TxnRules rules)
{
    public void AddSteps(TxnModelState state, Steps steps)
    {
        if (state.Coordinator.Epoch < bounds.Failovers)
        {
            Failover(state, steps);
        }
        if (state.Coordinator.Pending is { } pending)
        {
            Commit(state, pending, steps);
            return;
        }
        Advance(state, steps);
        var durable = state.Coordinator.Durable;
        for (var number = 0; number < state.Transactions.Length; number++)
        {
            if (state.Transactions[number].Epoch == durable.Epoch && !durable.IsPrepared)
            {
                AddPartitions(state, number, steps);
                End(state, number, steps);
            }
        }
    }

    /// <summary>Drops the uncommitted record. A surviving record is committed a step earlier.</summary>
    private void Failover(TxnModelState state, Steps steps)
    {
        var old = state.Coordinator;
        var isZombie = bounds.ZombiesConfirm && old.Durable.Status == Ongoing;
        var next = old with
        {
            Epoch = old.Epoch + 1,
            Pending = null,
            Unmarked = old.Durable.IsPrepared ? old.Durable.Partitions : default,
            Zombies = isZombie ? old.Zombies.Add(old.Durable) : old.Zombies,
        };
        next = rules.SkipsMarkersAfterFailover ? next : SendMarkers(next, next.Durable);
        steps.Add(new(new TxnStep(TxnStepKind.Failover), state with { Coordinator = next }));
    }

    private void Commit(TxnModelState state, ModelTxnEntry record, Steps steps)
    {
        var unmarked = record.IsPrepared ? record.Partitions : default;
        var coordinator = state.Coordinator with { Durable = record, Pending = null, Unmarked = unmarked };
        var after = state with { Coordinator = SendMarkers(coordinator, record) };
        if (record.Status == Empty && !rules.RespondsUncommitted)
        {
            after = after.WithEpoch(record.Cause, record.Epoch);
        }
        if (record.IsPrepared && after.Transactions[record.Cause] is { Decided: TxnFate.Open } transaction)
        {
            after = after.With(record.Cause, transaction with { Decided = record.Outcome });
        }
        steps.Add(new(new TxnStep(TxnStepKind.Commit, Record: record), after));
    }

    /// <summary>
    /// Aborts, completes or initializes. A timeout writes the same record as the InitProducerId request of
    /// a second producer, which retries until the abort is complete.
    /// </summary>
    private void Advance(TxnModelState state, Steps steps)
    {
        var durable = state.Coordinator.Durable;
        if (durable.Status == Ongoing)
        {
            var abort = durable with { Status = PrepareAbort, Epoch = durable.Epoch + 1 };
            Write(state, new TxnStep(TxnStepKind.Abort, Record: abort), steps);
        }
        if (durable.IsPrepared && state.Coordinator.Unmarked.Count == 0)
        {
            var status = durable.Status == PrepareCommit ? CompleteCommit : CompleteAbort;
            var complete = durable with { Status = status, Partitions = default };
            Write(state, new TxnStep(TxnStepKind.Complete, Record: complete), steps);
        }
        if (durable.IsIdle && state.Epochs.IndexOf(-1) is >= 0 and var producer)
        {
            var empty = new ModelTxnEntry(Empty, durable.Epoch + 1, default, producer);
            var responded = rules.RespondsUncommitted ? state.WithEpoch(producer, empty.Epoch) : state;
            Write(responded, new TxnStep(TxnStepKind.Init, Record: empty), steps);
        }
    }

    /// <summary>Handles the request that a leader sends for a batch, which adds the partition.</summary>
    private void AddPartitions(TxnModelState state, int number, Steps steps)
    {
        var durable = state.Coordinator.Durable;
        var cause = durable.IsIdle ? number : durable.Cause;
        foreach (var partition in state.Transactions[number].Sent.Except(durable.Partitions).All)
        {
            var partitions = durable.Partitions.With(partition);
            var ongoing = new ModelTxnEntry(Ongoing, durable.Epoch, partitions, cause);
            Write(state, new TxnStep(TxnStepKind.Add, number, partition, ongoing), steps);
        }
    }

    /// <summary>Handles EndTxn. With version 2, an abort needs no open transaction.</summary>
    private void End(TxnModelState state, int number, Steps steps)
    {
        var (durable, requested) = (state.Coordinator.Durable, state.Transactions[number].Requested);
        var isEmptyAbort = requested == TxnFate.Aborted && !rules.KeepsEpoch;
        if (durable.IsIdle ? isEmptyAbort : requested != TxnFate.Open)
        {
            var prepare = new ModelTxnEntry(
                requested == TxnFate.Committed ? PrepareCommit : PrepareAbort,
                durable.Epoch + rules.EpochBump,
                durable.Partitions,
                durable.IsIdle ? number : durable.Cause);
            Write(state, new TxnStep(TxnStepKind.End, number, Record: prepare), steps);
        }
    }

    private void Write(TxnModelState state, TxnStep step, Steps steps)
    {
        var coordinator = state.Coordinator with { Pending = step.Record };
        coordinator = rules.SendsMarkersEarly ? SendMarkers(coordinator, step.Record) : coordinator;
        steps.Add(new(step, state with { Coordinator = coordinator }));
    }

    private static ModelTxnCoordinator SendMarkers(ModelTxnCoordinator coordinator, ModelTxnEntry record)
    {
        var marker = new ModelTxnMarker(record, coordinator.Epoch);
        return record.IsPrepared && record.Partitions.Count > 0 && !coordinator.Markers.Contains(marker)
            ? coordinator with { Markers = coordinator.Markers.Add(marker) }
            : coordinator;
    }
}
