using System;
using System.Collections.Generic;
using Confluent.Kafka;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Threads;
using EngineError = Testbed.Wire.ErrorCode;
using EnginePartition = Testbed.Foundation.TopicPartition;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>
/// The transactional calls of a simulated producer, with the states and errors of librdkafka.
/// </summary>
internal sealed class ProducerTransactions(ProducerSession session)
{
    private Step? _current;       // the call that runs, or that has timed out and must be repeated
    private bool _isCalling;
    private Error? _abortable;    // why the open transaction cannot commit
    private Error? _fatal;

    private enum Step
    {
        Init,
        Begin,
        SendOffsets,
        Commit,
        Abort,
    }

    /// <summary>Null without a transactional.id.</summary>
    public TransactionalProducer? Producer { get; } = session.Settings.Transactions is { } options
        ? new TransactionalProducer(session.Link.Cluster, options, session.Settings.Sending)
        : null;

    /// <summary>True if a record of this transaction has failed before it got a partition.</summary>
    public bool HasUnroutedFailure { get; set; }

    /// <summary>Why the producer accepts no record now; null if it does.</summary>
    public Error? Refusal => _fatal is not null ? Errors.Of(_fatal.Code)
        : Producer is null || (IsOpen && _abortable is null && _current is null or Step.SendOffsets) ? null
        : Errors.Of(ErrorCode.Local_State);

    private bool IsOpen => Producer?.State == TransactionalState.Open;

    private ClientLink Link => session.Link;

    private long TransactionMs => session.Settings.Transactions!.TransactionTimeoutMs;

    /// <summary>Notes that a sent record has failed. Returns the error for its report.</summary>
    public Error OnFailed(Error error)
    {
        if (Producer?.Failure is { Status: TransactionalStatus.Fenced }
            or { Error: EngineError.InvalidProducerEpoch })
        {
            _ = Fatal(ErrorCode.Local_Fenced);
        }
        else if (Producer is not null && error.Code != ErrorCode.Local_PurgeQueue)
        {
            _abortable ??= error.Code == ErrorCode.Local_MsgTimedOut
                ? Errors.Of(ErrorCode.Local_TimedOut)
                : error;
        }
        return error;
    }

    /// <summary>Tells the error handler, and makes each further call of the producer fail.</summary>
    public KafkaException Fatal(ErrorCode code)
    {
        if (_fatal is null)
        {
            Link.Notices.Report(_fatal = Errors.Of(code, isFatal: true));
        }
        return new KafkaException(_fatal);
    }

    public void Init(long timeoutMs) => Run(
        Step.Init,
        () => Call(() => Producer!.Init(timeoutMs < Timeouts.ForeverMs ? timeoutMs : 2 * TransactionMs)));

    public void Begin() => Run(Step.Begin, () =>
    {
        Call(() => Producer!.Begin(Timeouts.ForeverMs));
        HasUnroutedFailure = false;
    });

    public void SendOffsets(
        SortedDictionary<EnginePartition, OffsetAndMetadata> offsets,
        ConsumerGroupIdentity group,
        long timeoutMs) =>
        Run(Step.SendOffsets, () =>
        {
            if (offsets.Count > 0)
            {
                Link.Facts.OnCommit(Link.Host, group.GroupId, offsets);
                Link.Host.RunWithOffsets(ServiceCallKind.SendOffsets, offsets, () =>
                    Call(() => Producer!.SendOffsets(offsets, group, Math.Min(timeoutMs, TransactionMs))));
            }
        });

    public void Commit(Instant deadline) => Run(Step.Commit, () => Link.Host.RunTransactionEnd(true, () =>
    {
        ThrowIfFailed();
        if (!session.Flush(deadline))
        {
            throw new KafkaRetriableException(Errors.Of(ErrorCode.Local_TimedOut));
        }
        if (HasUnroutedFailure && IsOpen)
        {
            _abortable ??= Errors.Of(
                ErrorCode.Local_Inconsistent, "A record of the transaction was not delivered.");
        }
        Call(() => Producer!.Commit(Link.Cluster.LeftMs(deadline)));
    }));

    public void Abort(Instant deadline) => Run(Step.Abort, () => Link.Host.RunTransactionEnd(false, () =>
    {
        session.Router.Purge();
        Call(() => Producer!.Abort(Link.Cluster.LeftMs(deadline)));
        session.Flush(deadline);
        _abortable = null;
    }));

    private void Run(Step step, Action call)
    {
        Link.Enter();
        if (Producer is null)
        {
            throw Errors.Exception(ErrorCode.Local_NotConfigured, "Transactions need a transactional.id.");
        }
        if (_isCalling || (_current ?? step) != step)
        {
            var conflict = Errors.Of(
                _current == step ? ErrorCode.Local_PrevInProgress : ErrorCode.Local_Conflict,
                $"The transactional call {_current} has not ended. If it has timed out, repeat it.");
            throw step == Step.Begin ? new KafkaException(conflict) : new KafkaRetriableException(conflict);
        }
        (_current, _isCalling, var mustRepeat) = (step, true, false);
        try
        {
            call();
        }
        catch (KafkaRetriableException) when (step != Step.SendOffsets)
        {
            mustRepeat = true;
            throw;
        }
        finally
        {
            (_current, _isCalling) = (mustRepeat ? step : null, false);
        }
    }

    private void ThrowIfFailed()
    {
        if ((_fatal ?? (_current == Step.Abort ? null : _abortable)) is { } error)
        {
            throw !error.IsFatal && _current is Step.Commit or Step.SendOffsets
                ? new KafkaTxnRequiresAbortException(error)
                : new KafkaException(error);
        }
    }

    private void Call(Func<EngineTask<TransactionalResult>> call)
    {
        ThrowIfFailed();
        var result = Link.Process.Call(call);
        if (!result.IsOk)
        {
            throw result.Status switch
            {
                TransactionalStatus.Abortable =>
                    new KafkaTxnRequiresAbortException(_abortable = result.Error.ToConfluent()),
                TransactionalStatus.TimedOut =>
                    new KafkaRetriableException(Errors.Of(ErrorCode.Local_TimedOut)),
                TransactionalStatus.WrongState =>
                    Errors.Exception(
                        ErrorCode.Local_State, $"Operation not valid in state {Producer!.State}"),
                TransactionalStatus.Fenced => Fatal(ErrorCode.Local_Fenced),
                _ => Fatal(result.Error.ToConfluent().Code),
            };
        }
    }
}
