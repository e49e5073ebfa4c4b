using System;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Reads the headers of consecutive batches from a file through a buffer. Stops at an invalid batch size,
/// because the file may have been corrupted since recovery. The caller must call <see cref="Release"/>.
/// </summary>
internal sealed class BatchWalker(IShard shard, IDisk disk, IFile file, int position, int? pieceBytes = null)
{
    private Lease _piece = shard.Buffers.Rent(pieceBytes ?? shard.Knobs.BatchSearchBytes);
    private long _pieceStart = -1;
    private int _pieceCount;

    /// <summary>The file position of the current batch.</summary>
    public int Position { get; private set; } = position;

    /// <summary>The status of the last read. Also Failed if a batch had an invalid size.</summary>
    public IoStatus Status { get; private set; }

    /// <summary>True if all disk reads succeeded. Distinguishes corrupt data from I/O errors.</summary>
    public bool HasRead { get; private set; } = true;

    /// <summary>
    /// Reads the header at <see cref="Position"/>, which must be below <paramref name="endPosition"/>, the
    /// end of the written data. Returns null and sets <see cref="Status"/> if the read fails or the batch
    /// size is invalid.
    /// </summary>
    public async EngineTask<StoredBatch?> Peek(int endPosition)
    {
        Invariant.Assert(Position < endPosition);
        if (!await Have(StoredBatch.HeaderBytes))
        {
            return null;
        }
        var batch = StoredBatch.Read(Here(StoredBatch.HeaderBytes));
        if (batch.SizeBytes < StoredBatch.HeaderBytes || batch.SizeBytes > endPosition - Position)
        {
            Status = IoStatus.Failed;
            return null;
        }
        return batch;
    }

    /// <summary>
    /// Returns the bytes of the current batch, valid until the next call. Empty if the read fails.
    /// </summary>
    public async EngineTask<ReadOnlyMemory<byte>> Bytes(StoredBatch batch) => await Have(batch.SizeBytes)
        ? _piece.Memory.Slice((int)(Position - _pieceStart), batch.SizeBytes)
        : default(ReadOnlyMemory<byte>);

    /// <summary>
    /// Returns the max timestamp of the file's first batch, or -1 if the file is empty or unreadable.
    /// </summary>
    public static async EngineTask<(IoStatus Status, long Ms)> FirstTimestamp(
        IShard shard, IDisk disk, IFile file, int sizeBytes)
    {
        if (sizeBytes == 0)
        {
            return (IoStatus.Ok, -1);
        }
        var walker = new BatchWalker(shard, disk, file, 0);
        var first = await walker.Peek(sizeBytes);
        walker.Release();
        return (walker.Status, first?.MaxTimestampMs ?? -1);
    }

    public void Advance(in StoredBatch batch) => Position += batch.SizeBytes;

    public void Release() => _piece.Release();

    private async EngineTask<bool> Have(int count)
    {
        if (Holds(count))
        {
            return true;
        }
        if (_piece.Capacity < count)
        {
            _piece.Release();
            _piece = shard.Buffers.Rent(count);
        }
        _pieceCount = 0;
        var read = await disk.Read(file, Position, _piece.Memory);
        HasRead &= read.IsOk;
        _pieceStart = Position;
        _pieceCount = read.IsOk ? read.Count : 0;
        Status = read.IsOk && !Holds(count) ? IoStatus.Failed : read.Status;
        return Status == IoStatus.Ok;
    }

    private bool Holds(int count) =>
        _pieceStart >= 0 && Position >= _pieceStart && Position + (long)count <= _pieceStart + _pieceCount;

    private ReadOnlySpan<byte> Here(int count) => _piece.Span.Slice((int)(Position - _pieceStart), count);
}
