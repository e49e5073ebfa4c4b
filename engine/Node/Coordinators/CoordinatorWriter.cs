using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Replication;
using Testbed.Node.Transactions;
using Testbed.Wire;
using Testbed.Wire.Records;

namespace Testbed.Node.Coordinators;

/// <summary>
/// Appends a coordinator's records to its partition. Writes from the same event loop iteration share a batch.
/// Their callbacks run in write order when the batch is committed.
/// </summary>
internal sealed class CoordinatorWriter : IWork, IAppendWaiter, IDeadlineSink<EngineOp<ErrorCode>>
{
    private const long RetryMs = 5;

    private readonly IShard _shard;
    private readonly Partition _partition;
    private readonly RecordBatchBuilder _builder;
    private readonly WireWriter _scratch;
    private readonly Queue<CoordinatorWrite> _pending = new();

    // The callbacks of uncommitted batches, keyed by the tag that the partition passes back to OnCommitted.
    private readonly SortedDictionary<int, List<Action<ErrorCode>>> _uncommitted = [];
    private readonly DeadlineQueue<EngineOp<ErrorCode>> _timeouts;
    private Offset _end;    // the end offset of the records loaded or appended so far
    private int _lastTag;
    private bool _isPosted;
    private bool _isClosed;

    public CoordinatorWriter(IShard shard, Partition partition)
    {
        (_shard, _partition) = (shard, partition);
        _builder = new RecordBatchBuilder(shard.Buffers);
        _scratch = new WireWriter(shard.Buffers);
        _timeouts = new DeadlineQueue<EngineOp<ErrorCode>>(shard, this);
    }

    /// <summary>
    /// Queues a write. If the writer closes before the append, the callback gets NOT_COORDINATOR.
    /// </summary>
    public void Write(CoordinatorWrite write)
    {
        if (_isClosed)
        {
            write.WhenCommitted(ErrorCode.NotCoordinator);
            return;
        }
        _pending.Enqueue(write);
        if (!_isPosted)
        {
            _isPosted = true;
            _shard.Post(this, 0);
        }
    }

    /// <summary>
    /// Sets the offset below which the coordinator's state includes all records: after loading, and after a
    /// marker was appended.
    /// </summary>
    public void AdvanceTo(Offset end) => _end = end;

    /// <summary>
    /// Appends the queued writes now, so that a transaction's batch or marker follows them in the log. The
    /// partition must accept appends.
    /// </summary>
    public void Flush()
    {
        while (_pending.Count > 0)
        {
            AppendSome();
        }
    }

    /// <summary>
    /// Appends records to a producer's transaction now. Call <see cref="Flush"/> first. As in Kafka, the
    /// batch has sequence 0, because the coordinator never retries it.
    /// </summary>
    public void AppendTransactional(ProducerStamp producer, IEnumerable<(byte[] Key, byte[]? Value)> records)
    {
        Invariant.Assert(_pending.Count == 0);
        _builder.Begin(new RecordBatchOptions
        {
            ProducerId = producer.Id.Value,
            ProducerEpoch = producer.Epoch,
            BaseSequence = 0,
            IsTransactional = true,
        });
        Add(records);
        AppendBuilt();
    }

    /// <summary>Serializes a record. A null value is a tombstone.</summary>
    public (byte[] Key, byte[]? Value) Format(ICoordinatorKey key, ICoordinatorValue? value, short version)
    {
        CoordinatorRecordFrame.WriteKey(_scratch, key);
        var keyBytes = _scratch.Written.ToArray();
        _scratch.Reset();
        if (value is not null)
        {
            CoordinatorRecordFrame.WriteValue(_scratch, value, version);
        }
        var valueBytes = value is null ? null : _scratch.Written.ToArray();
        _scratch.Release();
        return (keyBytes, valueBytes);
    }

    /// <summary>
    /// Calls back when all writes so far are committed. Fails immediately with COORDINATOR_NOT_AVAILABLE if
    /// too few replicas are in sync to commit them.
    /// </summary>
    public void After(Action<ErrorCode> callback)
    {
        if (_pending.Count > 0)
        {
            _pending.Enqueue(new CoordinatorWrite([], callback));
        }
        else if (_isClosed)
        {
            callback(ErrorCode.NotCoordinator);
        }
        else if (_partition.HighWatermark < _end && !_partition.HasEnoughInSync)
        {
            callback(ErrorCode.CoordinatorNotAvailable);
        }
        else
        {
            WaitFor([callback]);
        }
    }

    /// <summary>
    /// Completes with None when all writes so far are committed, or with a retriable error at the latest
    /// after the timeout.
    /// </summary>
    public EngineOp<ErrorCode> Committed(long timeoutMs)
    {
        var committed = new EngineOp<ErrorCode>(_shard);
        var timeout = _timeouts.Add(_shard.Now.PlusMs(timeoutMs), committed);
        After(error =>
        {
            if (_timeouts.Remove(timeout))
            {
                committed.Complete(error);
            }
        });
        return committed;
    }

    public void OnDeadline(EngineOp<ErrorCode> row) => row.Complete(ErrorCode.CoordinatorNotAvailable);

    /// <summary>Fails all queued and future writes, because this node is no longer the coordinator.</summary>
    public void Close()
    {
        _isClosed = true;
        while (_pending.TryDequeue(out var write))
        {
            write.WhenCommitted(ErrorCode.NotCoordinator);
        }
    }

    public void Run(long token)
    {
        _isPosted = false;
        if (_isClosed || _pending.Count == 0)
        {
            return;
        }
        if (_partition.CheckAppend() != ErrorCode.None)
        {
            // Retry later. Either the log is moving to another directory, or the coordinator is about to be
            // notified of a leader change.
            _isPosted = true;
            _shard.SetTimer(_shard.Now.PlusMs(RetryMs), this, 0);
            return;
        }
        Flush();
    }

    void IAppendWaiter.OnCommitted(int tag, ErrorCode error)
    {
        if (_uncommitted.Remove(tag, out var callbacks))
        {
            foreach (var callback in callbacks)
            {
                callback(error == ErrorCode.None ? ErrorCode.None : ErrorCode.NotCoordinator);
            }
        }
    }

    /// <summary>
    /// Appends one batch of as many writes as fit max.message.bytes. A write is never split.
    /// </summary>
    private void AppendSome()
    {
        var bytesMax = _partition.Settings.Produce.MaxMessageBytes;
        var callbacks = new List<Action<ErrorCode>>();
        var bytes = 0;
        _builder.Begin(RecordBatchOptions.Default);
        while (_pending.TryPeek(out var write) && (bytes == 0 || bytes + write.SizeBytes <= bytesMax))
        {
            _pending.Dequeue();
            callbacks.Add(write.WhenCommitted);
            bytes += write.SizeBytes;
            Add(write.Records);
        }
        AppendBuilt();
        WaitFor(callbacks);
    }

    private void Add(IEnumerable<(byte[] Key, byte[]? Value)> records)
    {
        foreach (var (key, value) in records)
        {
            _builder.Append(_shard.WallMs, key, value);
        }
    }

    private void AppendBuilt()
    {
        if (_builder.RecordsCount > 0)
        {
            var batch = _builder.Build();
            _end = _partition.Append(batch.Memory, batch.Lease).EndOffset;
            batch.Release();
        }
        _builder.Release();
    }

    private void WaitFor(List<Action<ErrorCode>> callbacks)
    {
        _lastTag = unchecked(_lastTag + 1);
        _uncommitted.Add(_lastTag, callbacks);
        _partition.Waits.For(_end, isCommitted: true, this, _lastTag);
    }
}

/// <summary>A list of coordinator records that are appended atomically.</summary>
/// <param name="Records">The serialized keys and values. A null value is a tombstone.</param>
/// <param name="WhenCommitted">Called once, when the records are committed or the write fails.</param>
internal sealed record CoordinatorWrite(
    IReadOnlyList<(byte[] Key, byte[]? Value)> Records, Action<ErrorCode> WhenCommitted)
{
    /// <summary>The total size of the keys and values, without record overhead.</summary>
    public int SizeBytes { get; } =
        Records.Sum(static record => record.Key.Length + (record.Value?.Length ?? 0));
}
