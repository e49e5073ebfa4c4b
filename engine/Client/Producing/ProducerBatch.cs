using System.Buffers.Binary;
using System.Collections.Generic;
using Testbed.Compression;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Records;

namespace Testbed.Client;

/// <summary>
/// A batch of records for one partition, and the listeners for their results. Owns the encoded bytes from
/// <see cref="Close"/> until <see cref="Settle"/>.
/// </summary>
internal sealed class ProducerBatch(ProducerPartition partition)
{
    // One entry per record, in order. SizeBytes is the amount charged to the producer's buffer.
    private readonly List<(IProduceListener Listener, long Token, long SizeBytes)> _waiting = [];

    private LeasedBytes? _bytes;

    public ProducerPartition Partition => partition;

    public BatchState State { get; set; }

    public int RecordCount => _waiting.Count;

    /// <summary>The bytes that this batch charges to the producer's buffer.</summary>
    public long BufferedBytes { get; private set; }

    public HeapHandle LingerRow { get; set; }

    public HeapHandle DeliveryRow { get; set; }

    /// <summary>The time at which the delivery timeout expires.</summary>
    public Instant DeliverBy { get; set; }

    /// <summary>True if the batch may be sent before it is full, after linger.ms or a flush.</summary>
    public bool IsReady { get; set; }

    /// <summary>
    /// True if the batch expired in flight, so that its results have already been reported.
    /// </summary>
    public bool IsReported { get; set; }

    /// <summary>True if an earlier attempt may have stored the batch.</summary>
    public bool MayBeStored { get; set; }

    /// <summary>The error of the last failed attempt.</summary>
    public ErrorCode LastError { get; set; }

    /// <summary>How many attempts have ended with a retriable error and were repeated.</summary>
    public long RetryCount { get; set; }

    public ProducerIdentity Identity { get; private set; } = ProducerIdentity.None;

    public int BaseSequence { get; private set; } = RecordBatch.NoProducer;

    /// <summary>
    /// How many times the partition had given sequence numbers to a batch before this batch got its own.
    /// Unlike a sequence number, the ordinal counts batches and never resets.
    /// </summary>
    public long Ordinal { get; private set; }

    /// <summary>False for a single record, and if the results have already been reported.</summary>
    public bool CanSplit => RecordCount > 1 && !IsReported;

    public int SizeBytes => _bytes!.Value.SizeBytes;

    /// <summary>The encoded batch, to be copied into a request.</summary>
    public RecordData Records => RecordData.Copied(_bytes!.Value.Memory);

    public void Add(IProduceListener listener, long token, long sizeBytes)
    {
        Invariant.Assert(State == BatchState.Open);
        _waiting.Add((listener, token, sizeBytes));
        BufferedBytes += sizeBytes;
    }

    public void Close(LeasedBytes bytes)
    {
        Invariant.Assert(State == BatchState.Open);
        _bytes = bytes;
        State = BatchState.Fresh;
    }

    /// <summary>
    /// Writes the producer id, epoch and base sequence into the batch. Called again after a sequence reset.
    /// </summary>
    public void Stamp(ProducerIdentity identity, int baseSequence, long ordinal)
    {
        Invariant.Assert(State is BatchState.Fresh or BatchState.Waiting);
        Invariant.Assert(!MayBeStored);
        Identity = identity;
        BaseSequence = baseSequence;
        Ordinal = ordinal;
        var batch = _bytes!.Value.Span;
        BinaryPrimitives.WriteInt64BigEndian(batch[BatchLayout.ProducerId..], identity.Id.Value);
        BinaryPrimitives.WriteInt16BigEndian(batch[BatchLayout.ProducerEpoch..], identity.Epoch);
        BinaryPrimitives.WriteInt32BigEndian(batch[BatchLayout.BaseSequence..], baseSequence);
        RecordBatchPatch.RenewCrc(batch);
    }

    /// <summary>
    /// Keeps the first records and returns a new batch with the rest. Both batches keep the state and
    /// ordinal, and all records keep their sequence numbers.
    /// </summary>
    public ProducerBatch Split(int firstCount, LeasedBytes first, LeasedBytes others)
    {
        Invariant.Assert(State == BatchState.Waiting);
        Invariant.Assert(CanSplit);
        Invariant.Assert(firstCount > 0 && firstCount < RecordCount);
        var rest = new ProducerBatch(partition)
        {
            State = State,
            DeliverBy = DeliverBy,
            MayBeStored = MayBeStored,
            LastError = LastError,
            Identity = Identity,
            BaseSequence = SequenceAt(BaseSequence, firstCount),
            Ordinal = Ordinal,
            _bytes = others,
        };
        foreach (var record in _waiting[firstCount..])
        {
            rest._waiting.Add(record);
            rest.BufferedBytes += record.SizeBytes;
        }
        _waiting.RemoveRange(firstCount, rest.RecordCount);
        BufferedBytes -= rest.BufferedBytes;
        _bytes!.Value.Release();
        _bytes = first;
        return rest;
    }

    /// <summary>Marks the batch as completed and releases its bytes.</summary>
    public void Settle()
    {
        Invariant.Assert(State != BatchState.Settled);
        State = BatchState.Settled;
        _bytes?.Release();
        _bytes = null;
    }

    /// <summary>
    /// Reports each record's result, which is the first record's with the offset and sequence advanced.
    /// </summary>
    public void Report(ProduceResult first)
    {
        for (var i = 0; i < _waiting.Count; i++)
        {
            var (listener, token, _) = _waiting[i];
            listener.OnProduced(token, first with
            {
                Offset = first.Offset == Offset.None ? Offset.None : first.Offset + i,
                Sequence = SequenceAt(first.Sequence, i),
            });
        }
    }

    /// <summary>
    /// Returns the sequence number of the record at an index; negative if the batch has no sequence.
    /// </summary>
    public static int SequenceAt(int baseSequence, int index) =>
        baseSequence < 0 ? baseSequence : SequenceNumber.Plus(baseSequence, index);
}

/// <summary>The state of a producer batch.</summary>
/// <remarks>
/// <code>
///   state     meaning             left by
///   Open      accepts records     full, linger time over or flushed -> Fresh
///   Fresh     closed, never sent  sent -> InFlight
///   InFlight  awaits a response   final result -> Settled; needs a retry -> Waiting
///   Waiting   awaits a retry      sent -> InFlight
///   Settled   completed           -
/// </code>
/// The delivery timeout completes a batch that is not in flight. A batch in flight reports the timeout to its
/// listeners, but keeps its sequence numbers until its request ends.
/// </remarks>
internal enum BatchState
{
    Open,
    Fresh,
    InFlight,
    Waiting,
    Settled,
}
