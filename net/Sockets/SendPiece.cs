using System;
using System.IO;
using System.Runtime.InteropServices;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// A byte range in a send queue, from either a pooled buffer (lease) or a file, never both. The
/// piece retains its buffer or file until <see cref="Release"/> is called.
/// </summary>
internal readonly record struct SendPiece(Lease? Lease, LogFile? File, long Start, int Count)
{
    /// <summary>True if another shard owns the file, and keeps it open.</summary>
    private bool IsLent { get; init; }

    /// <summary>True if copying the piece costs less than sending it from where it is.</summary>
    public bool IsWorthCopying =>
        Count <= NetLimits.CopiedPieceMaxBytes
        || (!IsLent && File?.Length - Start <= NetLimits.CopiedTailBytes);

    /// <summary>Takes over one reference to the lease.</summary>
    public static SendPiece Of(Lease lease, int start, int count)
    {
        Invariant.Assert(start >= 0 && count >= 0 && start <= lease.Capacity - count);
        return new SendPiece(lease, null, start, count);
    }

    public static SendPiece Of(FileRange range)
    {
        Invariant.Assert(
            range.Offset >= 0 && range.Count >= 0 && range.Offset <= range.File.Length - range.Count);
        if (range.File is LogFile.Loan loan)
        {
            return new SendPiece(null, loan.Owner, range.Offset, range.Count) { IsLent = true };
        }
        var file = range.File as LogFile;
        Invariant.Assert(file is not null);
        file.BeginSend();
        return new SendPiece(null, file, range.Offset, range.Count);
    }

    /// <summary>Copies bytes after the first <paramref name="skip"/>. Returns 0 if that fails.</summary>
    public int Read(int skip, Span<byte> into)
    {
        if (File is null)
        {
            BytesFrom(skip).AsSpan(0, into.Length).CopyTo(into);
            return into.Length;
        }
        try
        {
            return RandomAccess.Read(File.Handle, into, Start + skip);
        }
        catch (IOException)
        {
            return 0;
        }
    }

    /// <summary>Returns the range of the buffer without its first <paramref name="skip"/> bytes.</summary>
    public ArraySegment<byte> BytesFrom(int skip)
    {
        Invariant.Assert(Lease is not null);
        var isArray = MemoryMarshal.TryGetArray<byte>(Lease.Memory, out var whole);
        Invariant.Assert(isArray);
        return whole.Slice((int)Start + skip, Count - skip);
    }

    public void Release()
    {
        Lease?.Release();
        if (!IsLent)
        {
            File?.EndSend();
        }
    }
}
