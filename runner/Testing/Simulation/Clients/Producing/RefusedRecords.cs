using System;
using System.Collections.Generic;
using Confluent.Kafka;
using Testbed.Client;
using Testbed.Foundation;
using EnginePartition = Testbed.Foundation.TopicPartition;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>
/// Holds the records of a producer that a hazard refuses in place of a broker. Each is reported after a round
/// trip, and after the records before it.
/// </summary>
/// <param name="session">The producer.</param>
/// <param name="isSettled">Whether all sent records up to this token have their result.</param>
internal sealed class RefusedRecords(ProducerSession session, Predicate<long> isSettled)
{
    private const int RoundTripMs = 5;

    private readonly Queue<Refused> _waiting = [];
    private bool _hasLostSequence;

    /// <summary>Returns false if the record must go to its broker.</summary>
    public bool TryAdd(OutgoingRecord outgoing, int partition, long lastToken)
    {
        // A fatal error purges the queue of librdkafka.
        var link = session.Link;
        var error = _hasLostSequence
            ? ErrorCode.Local_PurgeQueue
            : link.Terms.WriteError?.Invoke(link.Host, session.Settings, outgoing.Record);
        if (error is not { } code)
        {
            return false;
        }
        _hasLostSequence |= code == ErrorCode.OutOfOrderSequenceNumber;
        var place = new EnginePartition(outgoing.Record.Topic, partition);
        _waiting.Enqueue(new Refused(outgoing, place, code, lastToken, link.Shard.Now.PlusMs(RoundTripMs)));
        _ = ReportLater();
        return true;
    }

    /// <summary>Call whenever a sent record has got its result.</summary>
    public void ReportDue()
    {
        while (_waiting.TryPeek(out var one) && session.Link.Shard.Now >= one.DueAt && isSettled(one.Token))
        {
            _waiting.Dequeue();
            if (one.Code == ErrorCode.OutOfOrderSequenceNumber)
            {
                _ = session.Transactions.Fatal(one.Code);
            }
            var error = session.Transactions.OnFailed(Errors.Of(one.Code));
            session.Report(one.Outgoing, new ProduceResult(ProduceStatus.Refused, one.Partition), error);
        }
    }

    private async EngineTask ReportLater()
    {
        if (await session.Link.Pause(RoundTripMs))
        {
            ReportDue();
        }
    }

    private sealed record Refused(
        OutgoingRecord Outgoing, EnginePartition Partition, ErrorCode Code, long Token, Instant DueAt);
}
