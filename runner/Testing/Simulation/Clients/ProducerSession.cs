using System;
using System.Collections.Generic;
using System.Threading;
using Confluent.Kafka;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire;
using EngineError = Testbed.Wire.ErrorCode;
using EnginePartition = Testbed.Foundation.TopicPartition;
using ErrorCode = Confluent.Kafka.ErrorCode;

namespace Testbed.Testing.Simulation;

/// <summary>
/// Sends the serialized records of a simulated producer. A record waits, in order, until the partitions of
/// its topic are known. Its delivery handler runs as a fiber.
/// </summary>
internal sealed class ProducerSession : IProduceListener, IBusyClient
{
    private readonly Producer? _plain;
    private readonly Dictionary<string, Queue<OutgoingRecord>> _unrouted = [];    // by topic
    private readonly Dictionary<long, OutgoingRecord> _sent = [];                 // by token
    private long _lastToken;

    public ProducerSession(ServiceHost host, RdKafkaSettings given)
    {
        Settings = new RdKafkaProducerSettings(given);
        Link = new ClientLink(host, given, "producer", createsTopics: true);
        if (Settings.Transactions is { } options)
        {
            Transactional = new TransactionalProducer(Link.Cluster, options, Settings.Sending);
        }
        else
        {
            _plain = new Producer(Link.Cluster, Settings.Sending);
        }
        host.Clients.Add(this);
    }

    public required Func<string, PartitionerDelegate?> PartitionerOf { get; init; }

    public required Action<Error> ErrorHandler { get; init; }

    public ClientLink Link { get; }

    public RdKafkaProducerSettings Settings { get; }

    public TransactionalProducer? Transactional { get; }

    /// <summary>The error that has stopped the transactional producer.</summary>
    public ErrorCode FatalError { get; set; } = ErrorCode.Local_Fatal;

    /// <summary>True if a record of this transaction has failed after it got a partition.</summary>
    public bool HasFailedRecord { get; set; }

    /// <summary>True if a record of this transaction has failed before it got a partition.</summary>
    public bool HasUnroutedFailure { get; set; }

    /// <summary>The number of records whose report has not begun to run.</summary>
    public int QueueLength { get; private set; }

    /// <summary>Whether records still wait for the metadata of their topic.</summary>
    public bool HasUnrouted => _unrouted.Count > 0;

    /// <summary>Queues a record. Returns the error if librdkafka would refuse it at once.</summary>
    public Error? Send(OutgoingRecord outgoing)
    {
        var record = outgoing.Record;
        var isKnown =
            Link.Cluster.Metadata.TopicOf(record.Topic) is { IsFound: true, Topic.PartitionCount: > 0 };
        var count = isKnown
            ? Link.Cluster.Metadata.TopicOf(record.Topic).Topic!.PartitionCount
            : int.MaxValue;
        var sizeBytes = (record.Key?.Length ?? 0) + (record.Value?.Length ?? 0);
        ErrorCode? refusal = Transactional?.State switch
        {
            TransactionalState.Stopped => FatalError,
            not (null or TransactionalState.Open) => ErrorCode.Local_State,
            TransactionalState.Open when HasFailedRecord => ErrorCode.Local_State,
            _ when sizeBytes > Settings.Sending.RequestBytesMax => ErrorCode.MsgSizeTooLarge,
            _ when QueueLength >= Settings.QueueLengthMax => ErrorCode.Local_QueueFull,
            _ when record.Partition >= count => ErrorCode.Local_UnknownPartition,
            _ => null,
        };
        if (refusal is { } code)
        {
            return Errors.Of(code);
        }
        QueueLength++;
        if (_unrouted.TryGetValue(record.Topic, out var waiting))
        {
            waiting.Enqueue(outgoing);
        }
        else if (isKnown)
        {
            Route(outgoing, count);
        }
        else
        {
            _unrouted.Add(record.Topic, new Queue<OutgoingRecord>([outgoing]));
            _ = FindTopic(record.Topic);
        }
        return null;
    }

    /// <summary>Sends without lingering, and blocks until all reports have begun or time is up.</summary>
    public void Flush(long timeoutMs, CancellationToken cancel)
    {
        var deadline = Link.Shard.Now.PlusMs(timeoutMs);
        Link.Process.WaitUntil(() => !HasUnrouted || cancel.IsCancellationRequested, timeoutMs);
        _ = _plain?.Flush(deadline) ?? Transactional!.Flush(deadline);
        var leftMs = Math.Max((deadline.Ticks - Link.Shard.Now.Ticks) / Instant.TicksPerMs, 1);
        Link.Process.WaitUntil(() => QueueLength == 0 || cancel.IsCancellationRequested, leftMs);
    }

    /// <summary>Drops the queued records without reports, as Confluent.Kafka does.</summary>
    public void Dispose()
    {
        if (Link.TryDispose())
        {
            Link.Host.Clients.Remove(this);
            _plain?.Close();
            Transactional?.Close();
        }
    }

    public string? Unfinished(IReadOnlyList<IBusyClient> all) =>
        QueueLength > 0 ? $"has {QueueLength} records without a delivery report" : null;

    void IProduceListener.OnProduced(long token, in ProduceResult result)
    {
        _sent.Remove(token, out var outgoing);
        HasFailedRecord |= !result.IsStored;
        Link.Host.Run.AcknowledgedCount += result.IsStored ? 1 : 0;
        Report(outgoing!, result, result.Status switch
        {
            ProduceStatus.Stored => Errors.None,
            ProduceStatus.TimedOut => Errors.Of(ErrorCode.Local_MsgTimedOut, "Local: Message timed out"),
            ProduceStatus.Closed => Errors.Of(ErrorCode.Local_PurgeQueue, "Local: Purged in queue"),
            _ => result.Error.ToConfluent(result.Message),
        });
    }

    private async EngineTask FindTopic(string topic)
    {
        var (waiting, began) = (_unrouted[topic], Link.Shard.Now);
        while (waiting.TryPeek(out var oldest) && !Link.Cluster.IsClosed)
        {
            var due = oldest.QueuedAt.PlusMs(Settings.Sending.DeliveryTimeoutMs);
            var givesUp = Instant.Max(began.PlusMs(Settings.TopicWaitMs), Link.Shard.Now.PlusMs(1_000));
            var found = await Link.Cluster.FindTopic(topic, Instant.Min(due, givesUp));
            var isMissing = found.Error == EngineError.UnknownTopicOrPartition && Link.Shard.Now >= givesUp;
            var error = isMissing || !found.Error.IsRetriable()
                ? found.Error.ToConfluent()
                : Errors.Of(ErrorCode.Local_MsgTimedOut, "Local: Message timed out");
            while (waiting.TryPeek(out oldest) && (error.Code != ErrorCode.Local_MsgTimedOut
                || oldest.QueuedAt.PlusMs(Settings.Sending.DeliveryTimeoutMs) <= Link.Shard.Now))
            {
                if (found.IsFound)
                {
                    Route(waiting.Dequeue(), found.Topic.PartitionCount);
                }
                else
                {
                    Fail(waiting.Dequeue(), error);
                }
            }
        }
        _unrouted.Remove(topic);
        Link.Process.Wake();
    }

    private void Route(OutgoingRecord outgoing, int count)
    {
        var record = outgoing.Record;
        var key = record.Key?.ToArray();
        var custom = key is null && Settings.IsSticky ? null : PartitionerOf(record.Topic);
        var partition = record.Partition
            ?? custom?.Invoke(record.Topic, count, key, key is null).Value
            ?? Settings.PartitionOf(key, count)
            ?? (key is null ? null : Link.Host.Random.Next(count));
        if (partition < 0 || partition >= count)
        {
            Fail(outgoing, Errors.Of(ErrorCode.Local_UnknownPartition));
            return;
        }
        _sent.Add(++_lastToken, outgoing);
        _plain?.Send(record with { Partition = partition }, this, _lastToken);
        Transactional?.Send(record with { Partition = partition }, this, _lastToken);
    }

    private void Fail(OutgoingRecord outgoing, Error error)
    {
        var partition = new EnginePartition(outgoing.Record.Topic, outgoing.Record.Partition ?? -1);
        HasUnroutedFailure = true;
        Report(outgoing, new ProduceResult(ProduceStatus.Refused, partition), error);
    }

    private void Report(OutgoingRecord outgoing, ProduceResult result, Error error)
    {
        if (!Link.Cluster.IsClosed)
        {
            Link.Host.Run.OnActivity();
            Link.Process.Spawn(() =>
            {
                QueueLength--;
                try
                {
                    outgoing.Report(result, error);
                }
                catch (Exception thrown) when (!Link.Process.IsOver)
                {
                    Link.Host.Log($"a delivery handler threw {thrown.GetType().Name}: {thrown.Message}");
                    ErrorHandler(Errors.Of(ErrorCode.Local_Application, thrown.ToString()));
                }
            });
        }
    }
}

/// <summary>A serialized record, and the code that reports its result to the service.</summary>
internal sealed record OutgoingRecord(
    ProducerRecord Record, Instant QueuedAt, Action<ProduceResult, Error> Report);
