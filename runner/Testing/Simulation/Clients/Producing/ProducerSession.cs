using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using Confluent.Kafka;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>The queue of a simulated producer and of its dependent producers, with their reports.</summary>
internal sealed class ProducerSession : IProduceListener, IBusyClient
{
    private const int RecordOverheadBytes = 36;    // the most that librdkafka expects a record to add

    private readonly Producer? _plain;
    private readonly Dictionary<long, OutgoingRecord> _sent = [];    // by token
    private readonly Dictionary<(string Topic, int? Partition), (long Token, Instant At)> _lastWrites = [];
    private readonly RefusedRecords _refused;
    private long _lastToken;
    private long _queuedBytes;
    private int _queueLength;    // the records whose report has not returned
    private int _polledCount;    // the calls of handlers that Poll has counted

    public ProducerSession(
        ClientLink link, RdKafkaProducerSettings settings, Func<string, PartitionerDelegate?> partitionerOf)
    {
        (Link, Settings) = (link, settings);
        Router = new RecordRouter(this, partitionerOf);
        Transactions = new ProducerTransactions(this);
        _refused = new RefusedRecords(this, token => !_sent.Keys.Any(one => one <= token));
        _plain = Transactions.Producer is null ? new Producer(link.Cluster, settings.Sending) : null;
        link.Handlers.NeedsPolls = settings is { PollsInBackground: false, HasReports: true };
        link.Notices.AddFigures = figures => figures["msg_cnt"] = _queueLength;
        link.Host.Clients.Add(this);
        link.Closed += () =>
        {
            link.Host.Clients.Remove(this);
            _plain?.Close();
            Transactions.Producer?.Close();
        };
    }

    public ClientLink Link { get; }

    public RdKafkaProducerSettings Settings { get; }

    public RecordRouter Router { get; }

    public ProducerTransactions Transactions { get; }

    /// <summary>A fault keeps the records of these topics in the queue, until the process dies.</summary>
    public HashSet<string> StuckTopics { get; } = [];

    private HandlerQueue Handlers => Link.Handlers;

    /// <summary>Queues a record. Returns the error if librdkafka would refuse it at once.</summary>
    public Error? Send(OutgoingRecord outgoing)
    {
        var record = outgoing.Record;
        var sizeBytes = RecordOverheadBytes + (record.Key?.Length ?? 0) + outgoing.ValueBytes
            + record.Headers.ToArray().Sum(static one => one.Key.Length + (one.Value?.Length ?? 0) + 2);
        var isFull = _queueLength >= Math.Min(Settings.QueueLengthMax, Link.Terms.QueueLengthMax)
            || _queuedBytes + outgoing.ValueBytes > Settings.QueueBytesMax;
        var refusal = Transactions.Refusal
            ?? (sizeBytes > Settings.Sending.RequestBytesMax ? Errors.Of(ErrorCode.MsgSizeTooLarge)
                : isFull ? Errors.Of(ErrorCode.Local_QueueFull)
                : StuckTopics.Contains(record.Topic) ? null
                : Router.Route(outgoing));
        if (refusal is null)
        {
            (_queueLength, _queuedBytes) = (_queueLength + 1, _queuedBytes + outgoing.ValueBytes);
            BusyPolls.Of(Link.Process).OnWork();
        }
        else if (refusal.Code is ErrorCode.MsgSizeTooLarge or ErrorCode.Local_QueueFull)
        {
            _ = Link.Cluster.FindTopic(
                record.Topic, Link.Shard.Now);    // librdkafka looks it up all the same
        }
        return refusal;
    }

    /// <summary>Passes a record to the client library, which chooses the partition if it is null.</summary>
    public void SendTo(int? partition, OutgoingRecord outgoing)
    {
        if (_refused.TryAdd(outgoing, partition ?? -1, _lastToken))
        {
            return;
        }
        _sent.Add(++_lastToken, outgoing);
        NoteWrite(partition, outgoing.Record);
        _plain?.Send(outgoing.Record with { Partition = partition }, this, _lastToken);
        Transactions.Producer?.Send(outgoing.Record with { Partition = partition }, this, _lastToken);
    }

    /// <summary>Waits for reports, and returns their number. A dependent producer only waits.</summary>
    public int Poll(long timeoutMs, bool isDependent)
    {
        Link.Enter();
        var from = Handlers.NeedsPolls ? Handlers.ServedCount : _polledCount;
        var onlyWaits = isDependent || !Settings.HasReports;
        var hasReports = BusyPolls.Of(Link.Process).Run(timeoutMs, deadline => onlyWaits
            ? Link.WaitUntil(static () => false, deadline)
            : ServeUntil(() => Handlers.ServedCount > from, deadline));
        return hasReports ? (_polledCount = Handlers.ServedCount) - from : 0;
    }

    /// <summary>Returns the number of records that are left.</summary>
    public int Flush(long timeoutMs, CancellationToken cancel)
    {
        Link.Enter();
        BusyPolls.Of(Link.Process).Run(timeoutMs, deadline => timeoutMs == 0 && _queueLength == 0
            ? Link.WaitUntil(static () => false, deadline)
            : Flush(deadline, cancel));
        return _queueLength;
    }

    /// <summary>
    /// Sends without lingering, and blocks until all reports have run. Returns false if some are left.
    /// </summary>
    public bool Flush(Instant deadline, CancellationToken cancel = default)
    {
        ServeUntil(() => Router.IsEmpty || cancel.IsCancellationRequested, deadline);
        _ = _plain?.Flush(deadline) ?? Transactions.Producer!.Flush(deadline);
        ServeUntil(() => _queueLength == 0 || cancel.IsCancellationRequested, deadline);
        return _queueLength == 0;
    }

    public void Report(OutgoingRecord outgoing, ProduceResult result, Error error)
    {
        Link.Host.Cluster.OnActivity();
        Handlers.Post(() =>
        {
            Link.Notices.Run(() => outgoing.Report(result, error));
            (_queueLength, _queuedBytes) = (_queueLength - 1, _queuedBytes - outgoing.ValueBytes);
        });
    }

    public string? Unfinished(IReadOnlyList<IBusyClient> all) =>
        _queueLength > (Handlers.NeedsPolls ? Handlers.Count : 0)
            ? $"has {_queueLength} records without a delivery report"
            : null;

    void IProduceListener.OnProduced(long token, in ProduceResult result)
    {
        _sent.Remove(token, out var outgoing);
        Link.Host.Cluster.AcknowledgedCount += result.IsStored ? 1 : 0;
        Report(outgoing!, result, result.IsStored ? Errors.None : Transactions.OnFailed(result.Status switch
        {
            ProduceStatus.TimedOut => Errors.Of(ErrorCode.Local_MsgTimedOut),
            ProduceStatus.Closed => Errors.Of(ErrorCode.Local_PurgeQueue),
            _ => result.Error.ToConfluent(result.Message),
        }));
        _refused.ReportDue();
    }

    /// <summary>A record that has waited for longer than linger.ms is in a request of its own.</summary>
    private void NoteWrite(int? partition, in ProducerRecord record)
    {
        Link.Facts.OnWrite(Link.Host, Settings, record);
        if (Link.Host.Calls.IsOfTest || Settings.Sending
            is not { IsIdempotent: false, InFlightMax: > 1, RetriesMax: > 0, Acks: not Client.Acks.None })
        {
            return;
        }
        if (_lastWrites.TryGetValue((record.Topic, partition), out var last)
            && _sent.TryGetValue(last.Token, out var earlier)
            && Link.Shard.Now.MsSince(last.At) > Settings.Sending.LingerMs
            && earlier.Record.Key.GetValueOrDefault().Span.SequenceEqual(record.Key.GetValueOrDefault().Span))
        {
            Link.Facts.OnOverlappingWrite(Link.Host, record.Topic);
        }
        _lastWrites[(record.Topic, partition)] = (_lastToken, Link.Shard.Now);
    }

    /// <summary>Blocks, and runs the handlers meanwhile if there is no background poll.</summary>
    private bool ServeUntil(Func<bool> condition, Instant deadline)
    {
        while (Link.WaitUntil(() => condition() || HasCalls(), deadline) && HasCalls())
        {
            Handlers.Serve();
        }
        return condition();

        bool HasCalls() => Handlers is { NeedsPolls: true, Count: > 0 };
    }
}

/// <summary>A serialized record, and the code that reports its result to the service.</summary>
internal sealed record OutgoingRecord(
    ProducerRecord Record, Instant QueuedAt, Action<ProduceResult, Error> Report)
{
    public int ValueBytes => Record.Value?.Length ?? 0;
}
