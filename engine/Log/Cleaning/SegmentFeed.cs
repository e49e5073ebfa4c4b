using System;
using Testbed.Foundation;
using Testbed.Wire.Records;

namespace Testbed.Log;

/// <summary>
/// Reads segments in chunks and passes each batch to an <see cref="IBatchVisitor"/> after checking its
/// framing, CRC and offset order. Yields to other work on the shard after each chunk. Also yields after
/// <see cref="Knobs.CleanerBytesPerTurn"/>, because a chunk may decompress to a much larger size.
/// </summary>
/// <remarks>
/// A corrupt batch stops the reading with an error that names the file and position. The batch is not
/// skipped, because compaction must not drop data that it cannot parse.
/// </remarks>
internal sealed class SegmentFeed(IShard shard, IDisk disk)
{
    private Lease _piece = shard.Buffers.Rent(shard.Knobs.CleanerReadBytes);
    private CleanSource _source = null!;     // the segment being read
    private int _position;                   // file position of the next batch
    private int _taken;                      // position of the next batch in _piece
    private int _count;                      // valid bytes in _piece
    private Offset _lowest;                  // lowest legal base offset of the next batch
    private bool _isStopped;

    /// <summary>The I/O throttle, or null for no limit.</summary>
    public ByteRateLimiter? Pace { get; init; }

    /// <summary>Makes a running <see cref="Walk"/> stop after its current step.</summary>
    public void Stop() => _isStopped = true;

    /// <summary>
    /// Passes batches to <paramref name="taker"/> until the segment ends or the taker is done. Returns null
    /// on success.
    /// </summary>
    public async EngineTask<CleanFailure?> Walk(
        CleanSource source, IBatchVisitor taker, CleanedWriter? output = null)
    {
        Begin(source);
        while (_position < source.SizeBytes && !taker.IsDone)
        {
            var failure = await Fill() ?? HandOut(taker);
            if (failure is null && output is not null)
            {
                failure = await output.Flush();
            }
            if (failure is not null)
            {
                return failure;
            }
            if (Pace is not null)
            {
                await Pace.Wait(shard, () => _isStopped);
            }
            if (_isStopped)
            {
                return CleanFailure.Of(CleanStatus.Stopped, "was asked to stop");
            }
        }
        return null;
    }

    public void Release() => _piece.Release();

    private void Begin(CleanSource source)
    {
        _source = source;
        _position = 0;
        _taken = 0;
        _count = 0;
        _lowest = source.Base;
    }

    /// <summary>Reads more data if the next batch is not fully buffered. Always yields.</summary>
    private async EngineTask<CleanFailure?> Fill()
    {
        var wanted = WantedBytes();
        if (wanted <= _count - _taken)
        {
            await shard.Yield();
            return null;
        }
        if (wanted > _piece.Capacity)
        {
            _piece.Release();
            _piece = shard.Buffers.Rent(wanted);
        }
        var length = Math.Min(_piece.Capacity, _source.SizeBytes - _position);
        var read = await disk.Read(_source.File, _position, _piece.Memory[..length]);
        _taken = 0;
        _count = read.IsOk ? read.Count : 0;
        Pace?.Spend(_count);
        return _count == length ? null
            : read.IsOk ? CleanFailure.OfDisk(IoStatus.Failed, $"{Location()} ends too early")
            : CleanFailure.OfDisk(read.Status, $"{Location()} cannot be read: {read.Status}");
    }

    /// <summary>
    /// Returns the size of a partly buffered batch, or the header size if its size is not known yet. Returns
    /// 0 if no read is needed.
    /// </summary>
    private int WantedBytes()
    {
        var left = _source.SizeBytes - _position;
        var frame = BatchFrame.Of(_piece.Span[_taken.._count]);
        return frame.Framing == BatchFraming.Partial
            ? (int)Math.Min(left, Math.Max(frame.SizeBytes, BatchLayout.Records))
            : 0;
    }

    private CleanFailure? HandOut(IBatchVisitor taker)
    {
        var work = 0;
        while (work < shard.Knobs.CleanerBytesPerTurn && !taker.IsDone && _position < _source.SizeBytes)
        {
            var rest = _piece.Span[_taken.._count];
            var frame = BatchFrame.Of(rest);
            if (HasMoreToRead(rest, frame))
            {
                return null;
            }
            if (FlawOf(rest, frame) is { } flaw)
            {
                return CleanFailure.Of(CleanStatus.Damaged, $"{Location()} {flaw}");
            }
            var batch = new RecordBatch(rest[..(int)frame.SizeBytes]);
            _lowest = new Offset(batch.LastOffset) + 1;
            var isLast = _position + batch.SizeInBytes == _source.SizeBytes;
            if (taker.Take(batch, isLast) is { } failure)
            {
                return failure with { Reason = $"{Location()} {failure.Reason}" };
            }
            _taken += batch.SizeInBytes;
            _position += batch.SizeInBytes;
            work += taker.WorkBytes;
        }
        return null;
    }

    /// <summary>Whether the batch has a plausible size but is only partly buffered.</summary>
    private bool HasMoreToRead(ReadOnlySpan<byte> rest, BatchFrame frame)
    {
        var left = _source.SizeBytes - _position;
        return frame.Framing == BatchFraming.Partial
            && rest.Length < left
            && frame.SizeBytes <= Math.Min(left, Limits.StoredBatchMaxBytes);
    }

    private string? FlawOf(ReadOnlySpan<byte> rest, BatchFrame frame)
    {
        if (frame.Framing != BatchFraming.Whole)
        {
            return $"has no batch: {frame.Framing}";
        }
        var batch = new RecordBatch(rest[..(int)frame.SizeBytes]);
        if (!batch.IsCrcValid)
        {
            return "has a batch with a wrong checksum";
        }
        var isInOrder = batch.LastOffsetDelta >= 0
            && batch.BaseOffset >= _lowest.Value
            && batch.LastOffset >= batch.BaseOffset
            && batch.LastOffset < _source.End.Value
            && batch.LastOffset - _source.Base.Value <= int.MaxValue;
        return isInOrder ? null : $"has offsets {batch.BaseOffset} to {batch.LastOffset} out of order";
    }

    private string Location() => $"file {_source.File.Path} in {disk.Name} at {_position}";
}

/// <summary>Receives the validated batches of a segment from <see cref="SegmentFeed"/>, in order.</summary>
internal interface IBatchVisitor
{
    /// <summary>True when no more batches are needed.</summary>
    bool IsDone { get; }

    /// <summary>The bytes processed for the last batch, including decompressed bytes.</summary>
    int WorkBytes { get; }

    /// <summary>
    /// Called for each batch; <paramref name="isLast"/> is true for the last batch of the segment. Returns
    /// null to continue, or a failure that stops the reading.
    /// </summary>
    CleanFailure? Take(RecordBatch batch, bool isLast);
}
