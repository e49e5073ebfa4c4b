using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>
/// A producer that writes records and consumer offsets atomically (KIP-98). It uses transaction version 2
/// (KIP-890) if the cluster has finalized it. Init, Begin, SendOffsets, Commit and Abort must not overlap.
/// </summary>
/// <remarks>
/// <code>
///   state       left by
///   New         Init succeeds -> Ready
///   Ready       Begin succeeds -> Open
///   Open        Commit -> Committing; Abort -> Aborting
///   Committing  Commit succeeds -> Ready; Abort, unless the commit's outcome is pending -> Aborting
///   Aborting    Abort succeeds -> Ready
///   Stopped     entered from every state by Close and by the results Fenced and Fatal
/// </code>
/// </remarks>
public sealed class TransactionalProducer
{
    private readonly ClusterClient _cluster;
    private readonly ProducerOptions _producing;
    private readonly TransactionalRequests _requests;
    private readonly TransactionVersionReader _version;
    private readonly Partitioner _partitioner;
    private Producer _producer;                   // replaced with each epoch, which restarts the sequences
    private ProducerTransaction? _transaction;    // set while Open, Committing or Aborting
    private TransactionalResult _stop;            // the result of all calls once Stopped
    private bool _needsEpoch = true;
    private bool _isCalling;

    /// <param name="cluster">The client for the cluster.</param>
    /// <param name="options">The transactional id and related settings.</param>
    /// <param name="producing">The settings for records. Idempotence and acks=all are required.</param>
    public TransactionalProducer(
        ClusterClient cluster, TransactionalOptions options, ProducerOptions producing)
    {
        Invariant.Assert(options.TransactionalId.Length > 0);
        Invariant.Assert(producing.IsIdempotent);
        _cluster = cluster;
        _producing = producing with { TransactionalId = options.TransactionalId };
        _requests = new TransactionalRequests(cluster, options);
        _version = new TransactionVersionReader(cluster.Shard, _requests, options);
        _partitioner = Producer.NewPartitioner(cluster, producing);
        _producer = new Producer(cluster, _producing, _partitioner);
    }

    public TransactionalState State { get; private set; }

    /// <summary>
    /// The current producer id and epoch; None before <see cref="Init"/>. They stay the same from the end of
    /// <see cref="Begin"/> until a commit or abort succeeds.
    /// </summary>
    public ProducerIdentity Identity { get; private set; } = ProducerIdentity.None;

    /// <summary>True if the current or latest transaction uses transaction version 2.</summary>
    public bool UsesVersion2 { get; private set; }

    /// <summary>Why the open transaction cannot commit; Ok if it can, or if none is open.</summary>
    internal TransactionalResult Failure => _transaction?.Failure ?? TransactionalResult.Ok;

    /// <inheritdoc cref="Producer.HasRoom"/>
    public bool HasRoom => _producer.HasRoom;

    /// <inheritdoc cref="Producer.WaitForRoom"/>
    public EngineOp<bool> WaitForRoom(Instant deadline) => _producer.WaitForRoom(deadline);

    /// <inheritdoc cref="Producer.Prepare"/>
    public EngineTask<ErrorCode> Prepare(string topic, Instant deadline) =>
        _producer.Prepare(topic, deadline);

    /// <inheritdoc cref="Producer.Flush"/>
    public EngineOp<bool> Flush(Instant deadline) => _producer.Flush(deadline);

    /// <summary>
    /// Gets a producer id and epoch. This fences earlier producers with the same transactional id, and the
    /// coordinator ends their open transaction.
    /// </summary>
    public EngineTask<TransactionalResult> Init(long timeoutMs) =>
        Call(State == TransactionalState.New, timeoutMs, GetReady);

    /// <summary>
    /// Opens a transaction. Sends requests only if transaction.version must be read again or the producer
    /// needs a new epoch (KIP-360).
    /// </summary>
    public EngineTask<TransactionalResult> Begin(long timeoutMs) =>
        Call(State == TransactionalState.Ready, timeoutMs, Open);

    /// <inheritdoc cref="Send(in ProducerRecord, IProduceListener, long)"/>
    public EngineOp<ProduceResult> Send(in ProducerRecord record)
    {
        var receipt = new ProduceReceipt(_cluster.Shard);
        Send(record, receipt, 0);
        return receipt.Done;
    }

    /// <summary>
    /// Sends a record in the open transaction. Any result but Stored, even NoRoom, prevents the commit, and
    /// the remaining records then fail with the status Closed. Without an open transaction, the record is
    /// refused with INVALID_TXN_STATE.
    /// </summary>
    public void Send(in ProducerRecord record, IProduceListener listener, long token)
    {
        if (State == TransactionalState.Open)
        {
            _producer.Send(record, listener, token);
            return;
        }
        var partition = new TopicPartition(record.Topic, record.Partition ?? -1);
        _producer.Reject(
            listener, token, new(ProduceStatus.Refused, partition) { Error = ErrorCode.InvalidTxnState });
    }

    /// <summary>
    /// Adds a group's offsets to the open transaction. Each is the next offset to read. After a timeout, the
    /// transaction can commit only if a later call with the same offsets succeeds.
    /// </summary>
    public EngineTask<TransactionalResult> SendOffsets(
        SortedDictionary<TopicPartition, OffsetAndMetadata> offsets,
        ConsumerGroupIdentity group,
        long timeoutMs) =>
        Call(State == TransactionalState.Open, timeoutMs, async deadline =>
            _transaction!.HasFailed || offsets.Count == 0
                ? _transaction.Failure
                : await _transaction.SendOffsets(group, [.. offsets], deadline));

    /// <summary>Sends all records and commits. Succeeds only if every record and offset was stored.</summary>
    public EngineTask<TransactionalResult> Commit(long timeoutMs) => Call(
        State is TransactionalState.Open or TransactionalState.Committing,
        timeoutMs,
        deadline => End(TransactionalState.Committing, deadline));

    /// <summary>
    /// Fails the unsent records and aborts. Not allowed after a commit has timed out with
    /// <see cref="TransactionalResult.MayBeCommitted"/>; repeat that commit instead.
    /// </summary>
    public EngineTask<TransactionalResult> Abort(long timeoutMs) => Call(
        _transaction is { HasFailed: true } or { MayBeCommitted: false },
        timeoutMs,
        deadline => End(TransactionalState.Aborting, deadline));

    /// <summary>
    /// Closes the producer without ending its transaction. The coordinator aborts the transaction when it
    /// times out or when another producer takes over the transactional id.
    /// </summary>
    public void Close() => Stop(new TransactionalResult(TransactionalStatus.Fatal, ErrorCode.None));

    private async EngineTask<TransactionalResult> Call(
        bool isAllowed, long timeoutMs, Func<Instant, EngineTask<TransactionalResult>> step)
    {
        Invariant.Assert(!_isCalling);
        var result = _stop.IsOk ? TransactionalResult.WrongState : _stop;
        if (isAllowed && _stop.IsOk)
        {
            _isCalling = true;
            result = await step(_cluster.Shard.Now.PlusMs(timeoutMs));
            _isCalling = false;
        }
        if (result.Status == TransactionalStatus.TimedOut && _cluster.IsClosed)
        {
            result = result with { Status = TransactionalStatus.Fatal };
        }
        if (result.IsFinal)
        {
            Stop(result);
        }
        return result with { MayBeCommitted = !result.IsOk && _transaction is { MayBeCommitted: true } };
    }

    private async EngineTask<TransactionalResult> Open(Instant deadline)
    {
        var result = await GetReady(deadline);
        if (result.IsOk)
        {
            _transaction = new ProducerTransaction(_cluster, _requests, Identity, UsesVersion2);
            _producer.Join(_transaction);
            Become(TransactionalState.Open);
        }
        return result;
    }

    /// <summary>
    /// Selects the protocol, and gets a new epoch if necessary. Version 2 needs an epoch that no earlier
    /// transaction has used.
    /// </summary>
    private async EngineTask<TransactionalResult> GetReady(Instant deadline)
    {
        var error = await _version.Refresh(deadline);
        _needsEpoch |= _version.IsVersion2 && !UsesVersion2;
        if (error == ErrorCode.None && _needsEpoch && _stop.IsOk)
        {
            var given = await _requests.Init(Identity, deadline);
            error = given.Error;
            if (given is { Error: ErrorCode.None, Response: { } response })
            {
                Adopt(new ProducerIdentity(new ProducerId(response.ProducerId), response.ProducerEpoch));
            }
        }
        if (error != ErrorCode.None)
        {
            return TransactionalVerdicts.OfControl(error);
        }
        UsesVersion2 = _version.IsVersion2;
        Become(TransactionalState.Ready);
        return _stop;
    }

    private async EngineTask<TransactionalResult> End(TransactionalState ending, Instant deadline)
    {
        var transaction = _transaction!;
        var isCommit = ending == TransactionalState.Committing;
        Become(ending);
        if (!isCommit && _producer.UnsettledCount > 0)
        {
            transaction.Fail(TransactionalVerdicts.OfWrite(ErrorCode.TransactionAbortable));
        }
        if (!(isCommit && transaction.HasFailed) && !await _producer.Flush(deadline))
        {
            return TransactionalResult.TimedOut;
        }
        var result = isCommit ? await transaction.Commit(deadline) : await transaction.Abort(deadline);
        if (result.IsOk)
        {
            _transaction = null;
            _needsEpoch = transaction.NextIdentity.IsNone;
            if (!_needsEpoch && transaction.NextIdentity != Identity)
            {
                Adopt(transaction.NextIdentity);
            }
            Become(TransactionalState.Ready);
        }
        return result;
    }

    private void Adopt(ProducerIdentity identity)
    {
        Identity = identity;
        _needsEpoch = false;
        _producer.Close();
        _producer = new Producer(_cluster, _producing, _partitioner);
    }

    private void Become(TransactionalState state) => State = _stop.IsOk ? state : State;

    private void Stop(TransactionalResult reason)
    {
        if (_stop.IsOk)
        {
            State = TransactionalState.Stopped;
            _stop = reason;
            _transaction?.Fail(reason);
            _producer.Close();
        }
    }
}

/// <summary>The state of a <see cref="TransactionalProducer"/>, whose remarks list the transitions.</summary>
public enum TransactionalState
{
    New,
    Ready,
    Open,
    Committing,
    Aborting,
    Stopped,
}
