using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>
/// The batches of one partition that have sequence numbers and are in flight or await a retry. Decides what
/// happens to them and to the sequence when a batch finally fails.
/// </summary>
/// <remarks>
/// A failed batch leaves a sequence gap, and the broker rejects all later batches. The producer therefore
/// restarts at sequence 0 in the next epoch, which fences the old epoch (KIP-360). It does so once nothing is
/// in flight and no waiting batch may already be stored with its old sequence number.
/// <para>
/// A batch is in doubt (MayBeStored) if an earlier attempt has an unknown outcome. Such a batch is first
/// retried unchanged. The gap is confirmed when the broker rejects the sequence of the oldest batch. Batches
/// in doubt then fail instead of getting new sequence numbers. Otherwise delayed requests of the old epoch
/// could still fill the gap and store these batches, and the new epoch would store them again.
/// The exception is a gap of permanently rejected batches. That gap can never be filled, so no delayed
/// request can store a later batch either.
/// </para>
/// </remarks>
internal sealed class SentBatches(ProducerSequence sequence)
{
    private const long NoGap = -1;

    private readonly List<ProducerBatch> _batches = [];     // in order of sequence
    private readonly Queue<ProducerBatch> _lost = new();    // removed batches that the caller must fail

    // The last batch that may be missing at the broker, as its position in the order in which batches got
    // their sequence numbers.
    private long _gapAt = NoGap;
    private bool _isRefused;        // all missing batches were rejected permanently
    private bool _isFenced;         // the next sequence needs another producer id

    public int Count => _batches.Count;

    public int InFlightCount { get; private set; }

    public bool IsRetrying => Count > InFlightCount;

    public ProducerBatch Oldest => _batches[0];

    /// <summary>
    /// True if the broker has confirmed a sequence gap or fenced the producer. Nothing may be sent until all
    /// requests in flight have ended.
    /// </summary>
    public bool HasGap { get; private set; }

    public void MarkInFlight(ProducerBatch batch)
    {
        if (batch.State == BatchState.Fresh)
        {
            sequence.Stamp(batch);
            _batches.Add(batch);
        }
        else
        {
            Invariant.Assert(batch.State == BatchState.Waiting);
            Invariant.Assert(ReferenceEquals(Oldest, batch));
        }
        batch.State = BatchState.InFlight;
        InFlightCount++;
    }

    /// <summary>Completes an acknowledged batch, which proves that there is no gap before it.</summary>
    public void OnStored(ProducerBatch batch, Instant now)
    {
        sequence.OnStored(now);
        MarkWaiting(batch);
        Remove(batch);
        if (batch.Ordinal > _gapAt)
        {
            ForgetGap();
        }
        CloseGap();
    }

    /// <summary>Queues the batch for a retry, or abandons it if it has expired.</summary>
    public void OnRetry(ProducerBatch batch)
    {
        MarkWaiting(batch);
        if (batch.IsReported)
        {
            Abandon(batch);
        }
        CloseGap();
    }

    /// <summary>
    /// Handles a rejected sequence number. For the oldest batch, this confirms a gap. Any other batch was
    /// rejected because earlier batches failed, and is retried after them.
    /// </summary>
    public void OnOutOfSequence(ProducerBatch batch)
    {
        HasGap |= ReferenceEquals(Oldest, batch);
        OnRetry(batch);
    }

    /// <summary>Inserts the second half of a split batch directly after the first.</summary>
    public void OnSplit(ProducerBatch batch, ProducerBatch rest)
    {
        _batches.Insert(_batches.IndexOf(batch) + 1, rest);
        CloseGap();
    }

    /// <summary>Removes a rejected batch that will not be retried.</summary>
    /// <param name="batch">A batch in flight.</param>
    /// <param name="isPermanent">
    /// True if no earlier attempt can still store the batch, because all have definitely failed or the broker
    /// rejects the batch's content.
    /// </param>
    public void OnRefused(ProducerBatch batch, bool isPermanent)
    {
        MarkWaiting(batch);
        RemoveFailed(batch, isPermanent);
        CloseGap();
    }

    /// <summary>
    /// Removes a batch that was rejected because the producer is fenced. Later batches need a new producer
    /// id.
    /// </summary>
    public void OnFenced(ProducerBatch batch)
    {
        HasGap = true;
        _isFenced = true;
        MarkWaiting(batch);
        RemoveFailed(batch);
        CloseGap();
    }

    /// <summary>Removes a batch whose delivery timeout expired while it awaited a retry.</summary>
    public void OnExpired(ProducerBatch batch)
    {
        Invariant.Assert(batch.State == BatchState.Waiting);
        RemoveFailed(batch);
        CloseGap();
    }

    /// <summary>Removes all batches that await a retry, oldest first. The caller must fail them.</summary>
    public void TakeWaiting(List<ProducerBatch> into)
    {
        var waiting = _batches.FindAll(batch => batch.State == BatchState.Waiting);
        waiting.ForEach(batch => RemoveFailed(batch));
        into.AddRange(waiting);
        CloseGap();
    }

    /// <summary>
    /// Takes the next abandoned batch, which either expired in flight or could not be renumbered after a gap.
    /// Returns false if there is none.
    /// </summary>
    public bool TryTakeLost(out ProducerBatch batch) => _lost.TryDequeue(out batch!);

    /// <summary>Switches to a new producer id and renumbers the batches that await a retry.</summary>
    public void Adopt(ProducerIdentity identity)
    {
        Invariant.Assert(sequence.IsMissing);
        Invariant.Assert(InFlightCount == 0);
        sequence.Begin(identity);
        _batches.ForEach(sequence.Stamp);
    }

    /// <summary>Marks a batch as no longer in flight, after a response or a failed request.</summary>
    public void MarkWaiting(ProducerBatch batch)
    {
        Invariant.Assert(batch.State == BatchState.InFlight);
        Invariant.Assert(InFlightCount > 0);
        InFlightCount--;
        batch.State = BatchState.Waiting;
    }

    /// <summary>Resets the sequence after a gap, as soon as that is safe (see the class remarks).</summary>
    private void CloseGap()
    {
        if (InFlightCount > 0)
        {
            return;
        }
        if (HasGap && _isRefused)
        {
            _batches.ForEach(static waiting => waiting.MayBeStored = false);
        }
        else if (HasGap)
        {
            _batches.FindAll(static waiting => waiting.MayBeStored).ForEach(Abandon);
        }
        else if (_gapAt == NoGap || _batches.Exists(static waiting => waiting.MayBeStored))
        {
            return;
        }
        ResetSequence();
    }

    private void ResetSequence()
    {
        if (_isFenced)
        {
            sequence.Drop();
        }
        else
        {
            sequence.BeginNextEpoch();
        }
        ForgetGap();
        HasGap = false;
        _isFenced = false;
        if (!sequence.IsMissing)
        {
            _batches.ForEach(sequence.Stamp);
        }
    }

    private void ForgetGap() => (_gapAt, _isRefused) = (NoGap, false);

    private void Abandon(ProducerBatch batch)
    {
        RemoveFailed(batch);
        _lost.Enqueue(batch);
    }

    /// <summary>
    /// Removes a batch that failed or whose outcome is unknown, and records the possible gap.
    /// </summary>
    private void RemoveFailed(ProducerBatch batch, bool isRefused = false)
    {
        if (sequence.IsCurrent(batch.Identity))
        {
            _isRefused = isRefused && (_isRefused || _gapAt == NoGap);
            _gapAt = Math.Max(_gapAt, batch.Ordinal);
        }
        Remove(batch);
    }

    private void Remove(ProducerBatch batch)
    {
        var wasThere = _batches.Remove(batch);
        Invariant.Assert(wasThere);
        batch.Settle();
    }
}
