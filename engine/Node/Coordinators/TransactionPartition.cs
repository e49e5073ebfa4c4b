using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Node.Settings;
using Testbed.Node.Transactions;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Coordinators;

/// <summary>
/// Hosts the transactional ids of one __transaction_state partition that this node leads. A change applies
/// in memory at once. Responses and markers wait until the change is committed in the log.
/// </summary>
/// <remarks>
/// The coordinator commits a record before it responds to a producer. If the request changes nothing, that
/// record is a tombstone for the transactional id "". Successful verifications, DescribeTransactions,
/// ListTransactions and retriable errors write no record.
/// </remarks>
internal sealed class TransactionPartition : ICoordinatorPartition, IWork
{
    private const long CommitTimeoutMs = 5_000;
    private const long AbortToken = 0;
    private const long ExpiryToken = 1;

    // No producer can use the empty id, so its tombstone changes nothing, also when Kafka loads the log.
    private const string ProbeId = "";

    private readonly NodeContext _node;
    private readonly IShard _shard;
    private readonly Partition _partition;
    private readonly NextProducerId _nextId;
    private readonly MarkerSender _markers;
    private readonly CoordinatorWriter _writer;
    private readonly WaitList _completions;    // requests that wait for a prepared transaction
    private readonly long _concurrentWaitMs;
    private readonly TimerId?[] _timers = new TimerId?[2];    // by token; set once the partition is loaded

    public TransactionPartition(
        NodeContext node, LedPartition led, NextProducerId nextId, MarkerSender markers)
    {
        (_node, _shard, _partition, _nextId, _markers) = (node, node.Shard, led.Partition, nextId, markers);
        (Led, _writer) = (led, led.Writer);
        _completions = new WaitList(_shard);
        _concurrentWaitMs = node.Settings.Values.Get(Setting.Transaction.AddPartitionsToTxnRetryBackoffMs);
    }

    public Partition Partition => _partition;

    public TransactionTable Table { get; private set; } = new();

    public LedPartition Led { get; }

    public bool IsClosed => Led.Phase == CoordinatorPhase.Closed;

    /// <summary>Completes the transactions that the last coordinator prepared.</summary>
    public void OnLoaded()
    {
        _shard.Trace.Emit(new TransactionsLoaded(_partition.Name, Table));
        ICoordinatorWatcher.Of(_shard)?.OnLoaded(_node, this, Led.BeganAt);
        foreach (var (id, entry) in Table.All.Where(static one => one.Value.IsPrepared).ToList())
        {
            _shard.Trace.Mark("transaction-resumed");
            _writer.Write(new CoordinatorWrite([], error => OnCommitted(id, entry, error)));
        }
        Arm(AbortToken);
        Arm(ExpiryToken);
    }

    public void OnClosed()
    {
        foreach (var timer in _timers.OfType<TimerId>())
        {
            _shard.Cancel(timer);
        }
        _writer.Close();
        _completions.WakeAll();
    }

    /// <summary>
    /// Applies a rule to a transactional id, and completes when the resulting state is committed. A request
    /// that meets a prepared transaction waits briefly for its markers, which saves the client a retry.
    /// </summary>
    public async EngineTask<TransactionDecision> Decide(string id, TransactionRule rule)
    {
        var deadline = _shard.Now.PlusMs(_concurrentWaitMs);
        var spare = ProducerId.None;
        while (Led.IsLoaded && _partition.TakesState())
        {
            var decision = rule(Table.Find(id), new TransactionInputs(_shard.WallMs, spare)
            {
                FirstEpoch = (short)_shard.Knobs.FirstProducerEpoch,
            });
            if (decision.NeedsProducerId)
            {
                spare = await _nextId();
                if (spare.IsNone)
                {
                    return decision;
                }
            }
            else if (decision.Error != ErrorCode.ConcurrentTransactions)
            {
                var error = await Commit(id, decision);
                return error == ErrorCode.None ? decision : new TransactionDecision(error);
            }
            else
            {
                if (decision.Change is not null)
                {
                    _shard.Trace.Mark("transaction-taken-over");
                    Write(id, decision.Change);
                }
                if (!await _completions.Wait(deadline))
                {
                    return decision;
                }
            }
        }
        return new TransactionDecision(
            Led.IsLoaded ? ErrorCode.CoordinatorNotAvailable : ErrorCode.NotCoordinator);
    }

    /// <summary>Completes with None when the current state is committed, or with a retriable error.</summary>
    public EngineOp<ErrorCode> WhenVisible() => _writer.Committed(CommitTimeoutMs);

    public void Replay(ICoordinatorKey key, ICoordinatorValue? value) => Table.Apply(
        ((TransactionLogKey)key).TransactionalId,
        TransactionRecords.Read((TransactionLogValue?)value),
        _shard.Now,
        _shard.WallMs);

    public void Clear() => Table = new TransactionTable();

    /// <summary>Aborts transactions that have timed out, or removes idle transactional ids.</summary>
    void IWork.Run(long token)
    {
        Arm(token);
        if (token == AbortToken)
        {
            foreach (var id in Table.TimedOut(_shard.Now))
            {
                _ = Decide(id, (entry, inputs) => TimeOut(id, entry!, inputs));
            }
        }
        else if (_partition.HasEnoughInSync)
        {
            var idleMs = _node.Settings.Values.Get(Setting.Transaction.TransactionalIdExpirationMs);
            foreach (var id in _node.WasRestoredWithin(idleMs) ? [] : Table.IdleSince(_shard.WallMs - idleMs))
            {
                _shard.Trace.Mark("transactional-id-expired");
                Write(id, null);
            }
        }
        ICoordinatorWatcher.Of(_shard)?.OnCleanup(this, isOfTimeouts: token == AbortToken);
    }

    private TransactionDecision TimeOut(string id, TransactionEntry entry, TransactionInputs inputs)
    {
        if (!Table.IsTimedOut(id, _shard.Now))
        {
            // The transaction has ended while the coordinator waited for a producer id.
            return TransactionDecision.Repeat(entry) with { MayBeStale = true };
        }
        var decision = TransactionRules.TimeOut(entry, inputs);
        if (decision.Change is not null)
        {
            _shard.Trace.Mark("transaction-timed-out");
            _shard.Trace.Emit(new TransactionTimedOut(id, entry.TimeoutMs));
        }
        return decision;
    }

    /// <summary>
    /// Writes the decision's change. Without a change it writes a probe, because only the current leader can
    /// commit a record. Otherwise a deposed coordinator could fence a healthy producer, or confirm a commit
    /// by mistaking it for a retry of the previous one.
    /// </summary>
    private EngineOp<ErrorCode> Commit(string id, in TransactionDecision decision)
    {
        if (decision.Change is not null)
        {
            Write(id, decision.Change);
        }
        else if (!decision.MayBeStale)
        {
            Write(ProbeId, null);
        }
        return WhenVisible();
    }

    private void Write(string id, TransactionEntry? entry)
    {
        ICoordinatorWatcher.Of(_shard)?.OnWrite(this, id, entry);
        Table.Apply(id, entry, _shard.Now, _shard.WallMs);
        _shard.Trace.EmitIfListening(new TransactionWritten(_partition.Name, id, entry));
        var record = _writer.Format(
            new TransactionLogKey { TransactionalId = id },
            entry is null ? null : TransactionRecords.Write(entry),
            TransactionRecords.Version);
        _writer.Write(new CoordinatorWrite([record], error => OnCommitted(id, entry, error)));
    }

    /// <summary>Sends markers only for a committed decision, because a marker cannot be undone.</summary>
    private void OnCommitted(string id, TransactionEntry? entry, ErrorCode error)
    {
        if (entry is { IsPrepared: true } && error == ErrorCode.None)
        {
            _ = Complete(id, entry);
        }
    }

    private async EngineTask Complete(string id, TransactionEntry prepared)
    {
        await _markers.Send(prepared, CoordinatorEpoch);
        if (Led.IsLoaded)
        {
            Invariant.Assert(ReferenceEquals(Table.Find(id), prepared));
            Write(id, TransactionRules.Complete(prepared, _shard.WallMs));
            _completions.WakeAll();
        }
    }

    private LeaderEpoch? CoordinatorEpoch() => Led.IsLoaded ? _partition.Epoch : null;

    private void Arm(long token)
    {
        var intervalMs = _node.Settings.Values.Get(token == AbortToken
            ? Setting.Transaction.AbortTimedOutTransactionCleanupIntervalMs
            : Setting.Transaction.RemoveExpiredTransactionCleanupIntervalMs);
        _timers[token] = _shard.SetTimer(_shard.Now.PlusMs(intervalMs), this, token);
    }
}
