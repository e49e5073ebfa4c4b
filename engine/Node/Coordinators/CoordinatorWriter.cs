using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Replication;
using Testbed.Wire;
using Testbed.Wire.Records;

namespace Testbed.Node.Coordinators;

/// <summary>
/// Appends a coordinator's records to its partition. Writes from the same event loop iteration share a batch.
/// Their callbacks run in write order when the batch is committed.
/// </summary>
internal sealed class CoordinatorWriter : IWork, IAppendWaiter
{
    private const long RetryMs = 5;

    private readonly IShard _shard;
    private readonly Partition _partition;
    private readonly RecordBatchBuilder _builder;
    private readonly Queue<CoordinatorWrite> _pending = new();

    // The callbacks of uncommitted batches, keyed by the tag that the partition passes back to OnCommitted.
    private readonly SortedDictionary<int, List<Action<ErrorCode>>> _uncommitted = [];
    private Offset _end;    // the end offset of the records loaded or appended so far
    private int _lastTag;
    private bool _isPosted;
    private bool _isClosed;

    public CoordinatorWriter(IShard shard, Partition partition)
    {
        (_shard, _partition) = (shard, partition);
        _builder = new RecordBatchBuilder(shard.Buffers);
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

    /// <summary>Sets the offset up to which the coordinator has loaded the log.</summary>
    public void Begin(Offset loadedEnd) => _end = loadedEnd;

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
        while (_pending.Count > 0)
        {
            AppendSome();
        }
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
        var (bytes, count) = (0, 0);
        _builder.Begin(RecordBatchOptions.Default);
        while (_pending.TryPeek(out var write) && (bytes == 0 || bytes + write.SizeBytes <= bytesMax))
        {
            _pending.Dequeue();
            callbacks.Add(write.WhenCommitted);
            bytes += write.SizeBytes;
            foreach (var (key, value) in write.Records)
            {
                _builder.Append(_shard.WallMs, key, value);
                count++;
            }
        }
        if (count > 0)
        {
            var batch = _builder.Build();
            _end = _partition.Append(batch.Memory, batch.Lease).EndOffset;
            batch.Release();
        }
        _builder.Release();
        WaitFor(callbacks);
    }

    private void WaitFor(List<Action<ErrorCode>> callbacks)
    {
        _lastTag++;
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
