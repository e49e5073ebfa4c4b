using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>
/// The equivalent of KafkaProducer: partitions, batches, sends and retries records. Reports the result of
/// each record within the delivery timeout. Buffers a bounded number of bytes.
/// </summary>
public sealed class Producer : IBatchOwner, IDeadlineSink<ProducerAlarm>, IWork
{
    private readonly ClusterClient _cluster;
    private readonly IShard _shard;
    private readonly ProducerOptions _options;
    private readonly Partitioner _partitioner;
    private readonly ProduceSender _sender;
    private readonly DeadlineQueue<ProducerAlarm> _alarms;
    private readonly Dictionary<TopicPartition, ProducerPartition> _partitions = [];
    private readonly Queue<(ProducerBatch Batch, ProduceResult First)> _unreported = new();
    private readonly Queue<(IProduceListener Listener, long Token, ProduceResult Result)> _rejected = new();
    private readonly WaitList _roomWaits;
    private readonly WaitList _idleWaits;
    private long _bufferedBytes;      // size of the records in incomplete batches
    private bool _isReportPosted;
    private bool _isClosed;

    public Producer(ClusterClient cluster, ProducerOptions options)
        : this(cluster, options, NewPartitioner(cluster, options))
    {
    }

    internal Producer(ClusterClient cluster, ProducerOptions options, Partitioner partitioner)
    {
        Invariant.Assert(!options.IsIdempotent || options.Acks == Acks.All);
        Invariant.Assert(options.InFlightMax >= 1 && (
            !options.IsIdempotent || options.InFlightMax <= ProducerSequence.BatchesRemembered));
        Invariant.Assert(options.LingerMs >= 0 && options.LingerMs < options.DeliveryTimeoutMs);
        _cluster = cluster;
        _shard = cluster.Shard;
        _options = options;
        _partitioner = partitioner;
        _sender = new ProduceSender(cluster, options, this);
        _alarms = new DeadlineQueue<ProducerAlarm>(_shard, this);
        _roomWaits = new WaitList(_shard);
        _idleWaits = new WaitList(_shard);
    }

    /// <summary>The number of records that have no result yet.</summary>
    public long UnsettledCount { get; private set; }

    /// <summary>False while the buffer is full and new records are rejected.</summary>
    public bool HasRoom => _bufferedBytes < _options.BufferBytesMax;

    /// <summary>Completes with true when the buffer has space, and with false at the deadline.</summary>
    public EngineOp<bool> WaitForRoom(Instant deadline) => Wait(_roomWaits, HasRoom, deadline);

    /// <summary>
    /// Loads the topic's partition count, which is required before sending records without an explicit
    /// partition. Returns None on success, otherwise the last error.
    /// </summary>
    public async EngineTask<ErrorCode> Prepare(string topic, Instant deadline)
    {
        var lookup = await _cluster.FindTopic(topic, deadline);
        return lookup.Error;
    }

    /// <summary>Sends a record. Completes with its result.</summary>
    public EngineOp<ProduceResult> Send(in ProducerRecord record)
    {
        var receipt = new ProduceReceipt(_shard);
        Send(record, receipt, 0);
        return receipt.Done;
    }

    /// <summary>
    /// Sends a record. The listener receives the result and the token later, never within this call.
    /// </summary>
    public void Send(in ProducerRecord record, IProduceListener listener, long token)
    {
        if (!TryChoose(record, out var partition, out var rejection))
        {
            _sender.Transaction?.OnProduced(rejection);
            Reject(listener, token, rejection);
            return;
        }
        UnsettledCount++;
        var owner = PartitionOf(partition);
        var batchBefore = owner.Open;
        var batch = owner.Append(record, record.TimestampMs ?? _shard.WallMs);
        batch.Add(listener, token, record.SizeBytes);
        _bufferedBytes += record.SizeBytes;
        _sender.List(owner);
        if (!ReferenceEquals(batch, batchBefore))
        {
            Begin(batch, batchBefore);
        }
        if (owner.IsFull || _options.LingerMs == 0)
        {
            _sender.PostTurn();
        }
    }

    /// <summary>
    /// Sends all batches without waiting for linger.ms. Completes with true when every record has a result,
    /// and with false at the deadline.
    /// </summary>
    public EngineOp<bool> Flush(Instant deadline)
    {
        foreach (var partition in _sender.Listed)
        {
            MarkReady(partition.Open);
        }
        _sender.PostTurn();
        return Wait(_idleWaits, UnsettledCount == 0, deadline);
    }

    /// <summary>
    /// Closes the producer. Waiting records fail with the status Closed. Records in flight get the result of
    /// their request and are not retried.
    /// </summary>
    public void Close()
    {
        if (_isClosed)
        {
            return;
        }
        _isClosed = true;
        _sender.Close();
        _roomWaits.WakeAll();
    }

    internal static Partitioner NewPartitioner(ClusterClient cluster, ProducerOptions options) =>
        new(options, cluster.Shard.Random("client.partitions"));

    /// <summary>Makes all later records part of the transaction.</summary>
    internal void Join(ProducerTransaction transaction) => _sender.Transaction = transaction;

    /// <summary>Reports the result of a record that is not buffered.</summary>
    internal void Reject(IProduceListener listener, long token, in ProduceResult rejection)
    {
        UnsettledCount++;
        _rejected.Enqueue((listener, token, rejection));
        PostReport();
    }

    void IWork.Run(long token)
    {
        _isReportPosted = false;
        while (_unreported.TryDequeue(out var settled))
        {
            UnsettledCount -= settled.Batch.RecordCount;
            settled.Batch.Report(settled.First);
        }
        while (_rejected.TryDequeue(out var rejected))
        {
            UnsettledCount--;
            rejected.Listener.OnProduced(rejected.Token, rejected.Result);
        }
        if (UnsettledCount == 0)
        {
            _idleWaits.WakeAll();
        }
    }

    void IBatchOwner.OnSettled(ProducerBatch batch, in ProduceResult first)
    {
        Invariant.Assert(batch.State == BatchState.Settled);
        _alarms.Remove(batch.LingerRow);
        _alarms.Remove(batch.DeliveryRow);
        _bufferedBytes -= batch.BufferedBytes;
        if (!batch.IsReported)
        {
            ReportLater(batch, first);
        }
        if (HasRoom)
        {
            _roomWaits.WakeAll();
        }
    }

    void IBatchOwner.OnSplit(ProducerBatch rest) => SetDeliveryAlarm(rest);

    void IDeadlineSink<ProducerAlarm>.OnDeadline(ProducerAlarm row)
    {
        var batch = row.Batch;
        if (row.IsLinger)
        {
            MarkReady(batch);
        }
        else
        {
            Expire(batch);
        }
        _sender.PostTurn();
    }

    private static EngineOp<bool> Wait(WaitList list, bool isOver, Instant deadline)
    {
        var wait = list.Wait(deadline);
        if (isOver)
        {
            list.WakeAll();
        }
        return wait;
    }

    /// <summary>
    /// Chooses the partition of a record. Returns false and the result if the record is rejected.
    /// </summary>
    private bool TryChoose(
        in ProducerRecord record, out TopicPartition partition, out ProduceResult rejection)
    {
        partition = new TopicPartition(record.Topic, record.Partition ?? -1);
        if (record.Partition is null
            && _cluster.Metadata.TryTopic(record.Topic, out var topic)
            && topic.PartitionCount > 0)
        {
            partition = partition with { Partition = _partitioner.Choose(topic, record) };
        }
        var found = Rejection(record, partition);
        rejection = found.GetValueOrDefault();
        return found is null;
    }

    /// <summary>Returns why the record cannot be buffered, or null if it can.</summary>
    private ProduceResult? Rejection(in ProducerRecord record, TopicPartition partition)
    {
        if (_isClosed || _cluster.IsClosed)
        {
            return new ProduceResult(ProduceStatus.Closed, partition);
        }
        if (!HasRoom)
        {
            return new ProduceResult(ProduceStatus.NoRoom, partition);
        }
        var error = ErrorCode.None;
        if (partition.Partition < 0)
        {
            error = ErrorCode.UnknownTopicOrPartition;
        }
        else if (record.SizeBytes > (_options.RecordBytesMax ?? _options.RequestBytesMax))
        {
            error = ErrorCode.MessageTooLarge;
        }
        return error == ErrorCode.None
            ? null
            : new ProduceResult(ProduceStatus.Refused, partition) { Error = error };
    }

    private ProducerPartition PartitionOf(TopicPartition id)
    {
        if (!_partitions.TryGetValue(id, out var partition))
        {
            var backoff = _cluster.NewBackoff("client.produce-retry");
            partition = new ProducerPartition(id, _options, _shard, backoff);
            _partitions.Add(id, partition);
        }
        return partition;
    }

    /// <summary>
    /// Starts the delivery and linger timers of a new batch. Wakes the sender if the previous batch has just
    /// been closed.
    /// </summary>
    private void Begin(ProducerBatch batch, ProducerBatch? before)
    {
        batch.DeliverBy = _shard.Now.PlusMs(_options.DeliveryTimeoutMs);
        SetDeliveryAlarm(batch);
        if (_options.LingerMs > 0)
        {
            batch.LingerRow = _alarms.Add(
                _shard.Now.PlusMs(_options.LingerMs), new ProducerAlarm(batch, IsLinger: true));
        }
        if (before is not null)
        {
            _sender.PostTurn();
        }
    }

    private void SetDeliveryAlarm(ProducerBatch batch) =>
        batch.DeliveryRow = _alarms.Add(batch.DeliverBy, new ProducerAlarm(batch, IsLinger: false));

    private static void MarkReady(ProducerBatch? batch)
    {
        if (batch is not null)
        {
            batch.IsReady = true;
        }
    }

    private void Expire(ProducerBatch batch)
    {
        _shard.Trace.Mark("client.producer-expired");
        var isInFlight = batch.State == BatchState.InFlight;
        batch.MayBeStored |= isInFlight;
        var result = ProduceSettler.Failure(batch, ProduceStatus.TimedOut, batch.LastError);
        if (batch.Partition.TryExpire(batch))
        {
            ((IBatchOwner)this).OnSettled(batch, result);
        }
        else
        {
            ReportLater(batch, result);
        }
    }

    private void ReportLater(ProducerBatch batch, in ProduceResult first)
    {
        _sender.Transaction?.OnProduced(first);
        _unreported.Enqueue((batch, first));
        PostReport();
    }

    private void PostReport()
    {
        if (!_isReportPosted)
        {
            _isReportPosted = true;
            _shard.Post(this, 0);
        }
    }
}

/// <summary>A deadline of a batch: the end of its linger time, or its delivery timeout.</summary>
internal readonly record struct ProducerAlarm(ProducerBatch Batch, bool IsLinger);
