using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>
/// The producer's batches for one partition: open, queued and in flight. Decides which batch may be sent
/// next, so that records are stored in order and, with idempotence, only once.
/// </summary>
/// <remarks>
/// After a failure, nothing is sent until all requests in flight have ended. The failed batches are then
/// retried one at a time, oldest first. A broker detects duplicates only among a producer's last five
/// batches. A new batch is therefore held back if it would push an unacknowledged batch out of those five.
/// </remarks>
internal sealed class ProducerPartition
{
    private readonly ProducerOptions _options;
    private readonly Backoff _backoff;
    private readonly BatchFiller _filler;
    private readonly ProducerSequence _sequence;
    private readonly Queue<ProducerBatch> _fresh = new();    // never sent, oldest first
    private readonly SentBatches _sent;
    private Uuid _topicId;    // zero at first, and if the broker reports none

    public ProducerPartition(TopicPartition id, ProducerOptions options, IShard shard, Backoff backoff)
    {
        Id = id;
        _options = options;
        _backoff = backoff;
        _filler = new BatchFiller(this, options, shard.Buffers);
        _sequence = new ProducerSequence(
            options.IsIdempotent, options.TransactionalId is null ? shard.Knobs.FirstSequence : 0);
        _sent = new SentBatches(_sequence);
    }

    public TopicPartition Id { get; }

    public ProducerBatch? Open => _filler.Open;

    /// <summary>True if the partition is in <see cref="ProduceSender.Listed"/>.</summary>
    public bool IsListed { get; set; }

    public bool HasWork => Open is not null || _fresh.Count > 0 || _sent.Count > 0;

    /// <summary>True if a batch is ready, but the partition has no producer id.</summary>
    public bool NeedsIdentity => _sequence.IsMissing && HasSendable;

    /// <summary>
    /// The producer id that this partition must not use again, because the id was fenced or has run out of
    /// epochs.
    /// </summary>
    public ProducerId UsedUpId => _sequence.UsedUp;

    /// <summary>The number of batches in flight. All were sent to <see cref="InFlightAt"/>.</summary>
    public int InFlightCount => _sent.InFlightCount;

    public NodeId InFlightAt { get; private set; } = NodeId.None;

    /// <summary>The end of the retry backoff. Nothing is sent before this time.</summary>
    public Instant RetryAt { get; private set; }

    /// <summary>
    /// True if another batch may follow the oldest one in flight. A batch that expired in flight must get its
    /// response first, because it may leave a sequence gap.
    /// </summary>
    private bool HasRoomAfter(ProducerBatch oldest) => !oldest.IsReported && _sequence.HasRoomAfter(oldest);

    private bool HasSendable => _sent.IsRetrying || _fresh.Count > 0 || IsOpenReady;

    private bool IsOpenReady =>
        Open is { } open && (open.IsReady || _options.LingerMs == 0 || _filler.IsFull);

    /// <summary>Appends a record to the open batch. Starts a new batch if the record does not fit.</summary>
    public ProducerBatch Append(in ProducerRecord record, long timestampMs)
    {
        if (Open is not null && !_filler.HasRoomFor(record))
        {
            Close();
        }
        return _filler.Append(record, timestampMs);
    }

    /// <summary>True if the open batch has reached the batch size.</summary>
    public bool IsFull => _filler.IsFull;

    /// <summary>
    /// Switches to the topic id from the current metadata. Returns false while batches for a previous topic
    /// id are in flight.
    /// </summary>
    public bool TrySwitchTopicId(Uuid topicId)
    {
        if (topicId != _topicId)
        {
            if (InFlightCount > 0)
            {
                return false;
            }
            _topicId = topicId;
            _sequence.OnNewTopic();
        }
        return true;
    }

    public bool IsOldestSent(ProducerBatch batch) => ReferenceEquals(_sent.Oldest, batch);

    /// <summary>True when a batch may be sent now.</summary>
    public bool CanSend(Instant now)
    {
        if (now < RetryAt || _sent.HasGap || !HasSendable || _sequence.IsMissing)
        {
            return false;
        }
        if (_sent.IsRetrying)
        {
            return InFlightCount == 0;
        }
        var inFlightMax = _sequence.IsRemembered(now) ? _options.InFlightMax : 1;
        return InFlightCount < inFlightMax && (_sent.Count == 0 || HasRoomAfter(_sent.Oldest));
    }

    /// <summary>
    /// Returns the next batch to send; requires <see cref="CanSend"/>. The open batch is closed only if no
    /// other batch is waiting.
    /// </summary>
    public ProducerBatch Next()
    {
        if (_sent.IsRetrying)
        {
            return _sent.Oldest;
        }
        if (_fresh.Count == 0)
        {
            Close();
        }
        return _fresh.Peek();
    }

    /// <summary>Marks the batch returned by <see cref="Next"/> as in flight to this broker.</summary>
    public void BecomeInFlight(ProducerBatch batch, NodeId node)
    {
        Invariant.Assert(InFlightCount == 0 || InFlightAt == node);
        if (batch.State == BatchState.Fresh)
        {
            DequeueFresh(batch);
        }
        _sent.MarkInFlight(batch);
        InFlightAt = node;
    }

    public void OnStored(ProducerBatch batch, Instant now)
    {
        _backoff.Reset();
        _sent.OnStored(batch, now);
    }

    /// <summary>Starts the backoff and queues the batch for a retry, unless it has expired.</summary>
    public void OnRetry(ProducerBatch batch, Instant now)
    {
        RetryAt = now.PlusMs(_backoff.NextMs());
        _sent.OnRetry(batch);
    }

    /// <summary>
    /// Splits a batch that the broker rejected as too large, and returns the second half. Both halves are
    /// retried without a backoff.
    /// </summary>
    public ProducerBatch Split(ProducerBatch batch)
    {
        _sent.MarkWaiting(batch);
        var rest = _filler.Split(batch);
        _sent.OnSplit(batch, rest);
        return rest;
    }

    /// <summary>Called when the broker has rejected the batch's sequence number.</summary>
    public void OnOutOfSequence(ProducerBatch batch, Instant now)
    {
        RetryAt = now.PlusMs(_backoff.NextMs());
        _sent.OnOutOfSequence(batch);
    }

    /// <inheritdoc cref="SentBatches.OnRefused"/>
    public void OnRefused(ProducerBatch batch, bool isPermanent) => _sent.OnRefused(batch, isPermanent);

    /// <summary>Called when the broker has rejected the batch because the producer is fenced.</summary>
    public void OnFenced(ProducerBatch batch) => _sent.OnFenced(batch);

    /// <summary>
    /// Takes the next batch that the caller must fail, because it expired in flight or could not safely get
    /// new sequence numbers. Returns false if there is none.
    /// </summary>
    public bool TryTakeLost(out ProducerBatch batch) => _sent.TryTakeLost(out batch);

    /// <summary>
    /// Handles the delivery timeout. Returns true if that completes the batch. A batch in flight is kept,
    /// because its response shows whether there is a sequence gap.
    /// </summary>
    public bool TryExpire(ProducerBatch batch)
    {
        switch (batch.State)
        {
            case BatchState.InFlight:
                batch.IsReported = true;
                return false;
            case BatchState.Waiting:
                _sent.OnExpired(batch);
                return true;
            case BatchState.Fresh:
                DequeueFresh(batch);
                batch.Settle();
                return true;
            default:
                _filler.Drop();
                batch.Settle();
                return true;
        }
    }

    /// <summary>
    /// Removes all batches that are not in flight, oldest first. The caller must fail them.
    /// </summary>
    public void TakeAllWaiting(List<ProducerBatch> into)
    {
        _sent.TakeWaiting(into);
        var unsentFrom = into.Count;
        into.AddRange(_fresh);
        if (Open is { } open)
        {
            into.Add(open);
        }
        _fresh.Clear();
        _filler.Drop();
        foreach (var batch in into[unsentFrom..])
        {
            batch.Settle();
        }
    }

    /// <summary>
    /// Switches to a new producer id and gives new sequence numbers to the batches that await a retry.
    /// </summary>
    public void Adopt(ProducerIdentity identity) => _sent.Adopt(identity);

    private void Close() => _fresh.Enqueue(_filler.Close());

    private void DequeueFresh(ProducerBatch batch)
    {
        var oldest = _fresh.Dequeue();
        Invariant.Assert(ReferenceEquals(oldest, batch));
    }
}
