using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Checking;
using Testbed.Models.Histories;
using Testbed.Models.Transactions;

namespace Testbed.Tests.Sim.Transactions;

/// <summary>
/// A random walk of the specification that feeds a trace. A partition commits its batches and markers after
/// a random delay, but before the Complete record, because the coordinator waits for the acknowledgements.
/// </summary>
internal sealed class TxnWalk(TxnBounds bounds, TxnRules rules, ulong seed)
{
    private const int StepsMax = 250;

    private static readonly ProducerId Id = new(7);

    private readonly TxnSpecification _world = new(bounds, rules);
    private readonly Prng _random = new(seed);
    private readonly List<TxnStep> _appends = [];       // of all partitions; the index is the offset
    private readonly int[] _highWatermarks = new int[bounds.Partitions];
    private TxnModelState? _state;

    public TransactionTrace Trace { get; } = new();

    /// <summary>The first violation that the trace has reported.</summary>
    public BrokenPromise? Violation { get; private set; }

    private TxnModelState State => _state ?? _world.Start;

    public TxnWalk Run()
    {
        var steps = new List<Transition<TxnModelState, TxnStep>>();
        for (var count = 0; count < StepsMax && Violation is null; count++)
        {
            steps.Clear();
            _world.AddSteps(State, steps);
            if (steps.Count == 0)
            {
                break;
            }
            var (step, after) = steps[_random.Below(steps.Count)];
            var isFault = step.Kind is TxnStepKind.Abort or TxnStepKind.RequestAbort or TxnStepKind.Failover;
            if (!isFault || _random.Chance(1, 8))
            {
                _state = after;
                OnStep(step);
            }
        }
        CommitAll();
        return this;
    }

    /// <summary>Returns the fate of each batch in the specification and in the trace.</summary>
    public IEnumerable<(TxnFate Expected, TxnFate? Traced)> Fates() =>
        from append in _appends.Index()
        let step = append.Item
        where step.Kind == TxnStepKind.Append
        let leader = State.Leaders[step.Partition]
        let ended = leader.Committed.Has(step.Transaction) ? TxnFate.Committed : TxnFate.Aborted
        select (
            leader.Open.Has(step.Transaction) ? TxnFate.Open : ended,
            Trace.FateOf(Partition(step.Partition), new Offset(append.Index)));

    private void OnStep(TxnStep step)
    {
        if (step.Kind is TxnStepKind.Append or TxnStepKind.Mark)
        {
            _appends.Add(step);
        }
        if (step.Kind == TxnStepKind.Commit)
        {
            if (step.Record.Status is ModelTxnStatus.CompleteCommit or ModelTxnStatus.CompleteAbort)
            {
                CommitAll();
            }
            Violation ??= Trace.OnState("t", new(Id, (short)step.Record.Epoch, step.Record.Status)
            {
                Partitions = [.. step.Record.Partitions.All.Select(Partition)],
                ClientTransactionVersion = (short)(rules.KeepsEpoch ? 1 : 2),
            });
        }
        if (_random.Chance(1, 3))
        {
            Commit(_random.Below(bounds.Partitions));
        }
    }

    private void CommitAll()
    {
        for (var partition = 0; partition < bounds.Partitions; partition++)
        {
            Commit(partition);
        }
    }

    private void Commit(int partition)
    {
        for (var index = _highWatermarks[partition]; index < _appends.Count; index++)
        {
            if (_appends[index].Partition == partition)
            {
                Violation ??= Feed(_appends[index], Partition(partition), new Offset(index));
            }
        }
        _highWatermarks[partition] = _appends.Count;
    }

    private BrokenPromise? Feed(TxnStep step, TopicPartition partition, Offset offset)
    {
        var isCommit = step.Record.Outcome == TxnFate.Committed;
        return step.Kind == TxnStepKind.Append
            ? Trace.OnData(partition, Id, (short)State.Transactions[step.Transaction].Epoch, offset)
            : Trace.OnMarker(partition, Id, (short)step.Record.Epoch, isCommit, offset);
    }

    private static TopicPartition Partition(int index) => new("orders", index);
}
