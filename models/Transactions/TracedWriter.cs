using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Models.Histories;

namespace Testbed.Models.Transactions;

/// <summary>
/// Checks the data batches and markers of one producer id in one partition. Markers are committed before the
/// Complete record, so a data batch always belongs to the latest transaction that has added the partition.
/// </summary>
internal sealed class TracedWriter(TopicPartition partition, ProducerId id, TracedTransaction first)
{
    // The latest earlier transaction for each marker that may still be repeated. Never enumerated.
    private readonly Dictionary<TracedMarker, TracedTransaction> _earlier = [];
    private TracedTransaction _latest = first;
    private short _epochMax = -1;       // of the batches and markers in the partition
    private bool _isMarked;             // the partition has a marker that only _latest can have sent

    /// <summary>The data batches that wait for a marker, or null if there are none.</summary>
    public TracedBatches? Open { get; private set; }

    /// <summary>The number of repeated markers of version 0 or 1 that have ended later data.</summary>
    public int StrayMarkerCount { get; private set; }

    /// <summary>Whether the topic was deleted after the latest transaction had added the partition.</summary>
    public bool IsDeleted { get; private set; }

    public void OnAdded(TracedTransaction transaction)
    {
        if (transaction == _latest)
        {
            return;
        }
        if (_latest.Marker is { } marker)
        {
            _earlier[marker] = _latest;
        }
        (_latest, _isMarked, IsDeleted) = (transaction, false, false);
    }

    public BrokenPromise? OnData(short epoch, Offset offset)
    {
        var epochNewest = Math.Max(_epochMax, _latest.Epoch);
        if (epoch < epochNewest)
        {
            return Wrong("T3", offset, $"data with epoch {epoch}, which epoch {epochNewest} has fenced");
        }
        if (epoch != _latest.Epoch)
        {
            return Wrong("T4", offset, $"data with epoch {epoch}, in which it has not added the partition");
        }
        if (_isMarked || _latest.IsComplete)
        {
            return Wrong("T4", offset, $"data after the end of {_latest}");
        }
        _epochMax = epoch;
        Open ??= new TracedBatches(new ModelOpenTxn(_latest.TransactionalId, id, epoch, partition, offset));
        return null;
    }

    public BrokenPromise? OnMarker(TracedMarker marker, Offset offset)
    {
        var earlier = _earlier.GetValueOrDefault(marker);
        if (marker == _latest.Marker)
        {
            // An equal marker of an earlier transaction may lie below data that is not committed yet.
            _isMarked = earlier is null;
        }
        else if (earlier is null)
        {
            var reason = _latest.Decision is { } decision ? $"is decided by {decision}" : "is not decided";
            return Wrong("T5", offset, $"{marker}, but {_latest} {reason}");
        }
        else if (Open is not null)
        {
            if (earlier.Decision is { IsVersion2: true } || marker.Epoch != _latest.Epoch)
            {
                return Wrong("T6", offset, $"{marker}, which belongs to {earlier} and ends {_latest}");
            }
            StrayMarkerCount++;
        }
        _epochMax = Math.Max(_epochMax, marker.Epoch);
        Open?.Fate = marker.IsCommit ? TxnFate.Committed : TxnFate.Aborted;
        Open = null;
        return null;
    }

    /// <summary>Keeps the transactions, because their markers may reach a recreated topic.</summary>
    public void OnDeleted() => (Open, _epochMax, _isMarked, IsDeleted) = (null, -1, false, true);

    private BrokenPromise Wrong(string promise, Offset offset, string words) =>
        new(promise, $"{partition} at offset {offset}: producer {id} has {words}");
}

/// <summary>The data batches of one producer id between two of its markers in one partition.</summary>
internal sealed class TracedBatches(ModelOpenTxn start)
{
    public ModelOpenTxn Start => start;

    public TxnFate Fate { get; set; } = TxnFate.Open;
}
