using System;
using System.Collections.Generic;
using Confluent.Kafka;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using EnginePartition = Testbed.Foundation.TopicPartition;

namespace Testbed.Testing.Simulation;

/// <summary>
/// The transactional calls of a simulated producer, with the exceptions of Confluent.Kafka.
/// </summary>
internal sealed class ProducerTransactions(ProducerSession session)
{
    private bool _isCalling;
    private bool _hasReportedFatal;

    public void Init(long timeoutMs) => Call(producer => producer.Init(Limit(timeoutMs, transactions: 2)));

    public void Begin()
    {
        Call(static producer => producer.Begin(Timeouts.ForeverMs));
        (session.HasFailedRecord, session.HasUnroutedFailure) = (false, false);
    }

    public void SendOffsets(
        SortedDictionary<EnginePartition, OffsetAndMetadata> offsets,
        ConsumerGroupIdentity group,
        long timeoutMs)
    {
        session.Link.Enter();
        session.Link.Host.RunWithOffsets(ServiceCallKind.SendOffsets, offsets, () =>
            Call(producer => producer.SendOffsets(offsets, group, Limit(timeoutMs, transactions: 1))));
    }

    public void End(bool isCommit, long timeoutMs)
    {
        session.Link.Enter();
        session.Link.Host.RunTransactionEnd(isCommit, () => SendEnd(isCommit, timeoutMs));
    }

    private void SendEnd(bool isCommit, long timeoutMs)
    {
        if (!session.Link.Process.WaitUntil(() => !session.HasUnrouted, timeoutMs))
        {
            throw new KafkaRetriableException(Errors.Of(ErrorCode.Local_TimedOut));
        }
        if (isCommit && session is { HasUnroutedFailure: true, Transactional.State: TransactionalState.Open })
        {
            throw new KafkaTxnRequiresAbortException(
                Errors.Of(ErrorCode.Local_Inconsistent, "A record of the transaction was not delivered."));
        }
        Call(producer => isCommit ? producer.Commit(timeoutMs) : producer.Abort(timeoutMs));
    }

    /// <summary>Without a timeout, librdkafka derives one from transaction.timeout.ms.</summary>
    private long Limit(long timeoutMs, int transactions) => timeoutMs < Timeouts.ForeverMs
        ? timeoutMs
        : (long)transactions * session.Settings.Transactions!.TransactionTimeoutMs;

    private void Call(Func<TransactionalProducer, EngineTask<TransactionalResult>> call)
    {
        session.Link.Enter();
        var producer = session.Transactional
            ?? throw Errors.Exception(ErrorCode.Local_NotConfigured, "Transactions need a transactional.id.");
        if (_isCalling)
        {
            throw Errors.Exception(ErrorCode.Local_Conflict, "Another transactional call has not returned.");
        }
        _isCalling = true;
        var result = session.Link.Process.Call(() => call(producer));
        _isCalling = false;
        if (!result.IsOk)
        {
            throw result.Status switch
            {
                TransactionalStatus.Abortable =>
                    new KafkaTxnRequiresAbortException(result.Error.ToConfluent()),
                TransactionalStatus.TimedOut =>
                    new KafkaRetriableException(Errors.Of(ErrorCode.Local_TimedOut)),
                TransactionalStatus.WrongState =>
                    Errors.Exception(ErrorCode.Local_State, $"Operation not valid in state {producer.State}"),
                TransactionalStatus.Fenced => Fatal(ErrorCode.Local_Fenced),
                _ => Fatal(result.Error.ToConfluent().Code),
            };
        }
    }

    private KafkaException Fatal(ErrorCode code)
    {
        var error = Errors.Of(code, isFatal: true);
        if (!_hasReportedFatal)
        {
            (_hasReportedFatal, session.FatalError) = (true, code);
            session.Link.Process.Spawn(() => session.ErrorHandler(error));
        }
        return new KafkaException(error);
    }
}
