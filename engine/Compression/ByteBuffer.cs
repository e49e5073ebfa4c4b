using System;
using Testbed.Foundation;

namespace Testbed.Compression;

/// <summary>A growable byte buffer backed by pooled memory. Its capacity doubles when it is full.</summary>
/// <remarks>
/// The buffer owns at most one lease (an array rented from the pool). <see cref="Clear"/> keeps the lease,
/// <see cref="Release"/> returns it to the pool, and <see cref="Detach"/> transfers it to the caller. Spans
/// of the buffer are valid until the next append.
/// </remarks>
internal sealed class ByteBuffer(IBuffers buffers)
{
    private Lease? _lease;    // null until something is written; capacity >= Length

    /// <summary>Bytes written so far.</summary>
    public int Length { get; private set; }

    public ReadOnlySpan<byte> Written => _lease is null ? default : _lease.Span[..Length];

    /// <summary>The written bytes as a writable span.</summary>
    public Span<byte> Patchable => _lease is null ? default : _lease.Span[..Length];

    /// <summary>
    /// Returns free space of at least <paramref name="count"/> bytes after the written bytes.
    /// </summary>
    public Span<byte> Reserve(int count)
    {
        Invariant.Assert(count >= 0);
        if (_lease is null)
        {
            _lease = buffers.Rent(count);
        }
        else if (_lease.Capacity - Length < count)
        {
            Grow(Length + count);
        }
        return _lease.Span[Length..];
    }

    /// <summary>Marks <paramref name="count"/> bytes of the reserved space as written.</summary>
    public void Advance(int count)
    {
        Invariant.Assert(count >= 0);
        Invariant.Assert(_lease is not null && count <= _lease.Capacity - Length);
        Length += count;
    }

    public void Append(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(Reserve(bytes.Length));
        Advance(bytes.Length);
    }

    public void Append(byte value)
    {
        Reserve(1)[0] = value;
        Advance(1);
    }

    /// <summary>Keeps only the first <paramref name="length"/> bytes.</summary>
    public void Truncate(int length)
    {
        Invariant.Assert(length >= 0 && length <= Length);
        Length = length;
    }

    /// <summary>Discards the first <paramref name="count"/> bytes and moves the rest to the start.</summary>
    public void DropFirst(int count)
    {
        Invariant.Assert(count >= 0 && count <= Length);
        Patchable[count..].CopyTo(Patchable);
        Length -= count;
    }

    /// <summary>Empties the buffer and keeps the lease.</summary>
    public void Clear() => Length = 0;

    /// <summary>
    /// Transfers the lease with the written bytes to the caller, and leaves the buffer empty.
    /// </summary>
    public LeasedBytes Detach()
    {
        var detached = new LeasedBytes(_lease ?? buffers.Rent(0), Length);
        _lease = null;
        Length = 0;
        return detached;
    }

    /// <summary>Empties the buffer and releases the lease. The buffer can be used again.</summary>
    public void Release()
    {
        _lease?.Release();
        _lease = null;
        Length = 0;
    }

    private void Grow(int capacityMin)
    {
        var grown = buffers.Rent(capacityMin);    // the pool's sizes grow geometrically
        _lease!.Span[..Length].CopyTo(grown.Span);
        _lease.Release();
        _lease = grown;
    }
}

/// <summary>
/// The first <paramref name="SizeBytes"/> bytes of a pooled buffer. The owner of this value has one reference
/// to the lease and must release it once.
/// </summary>
internal readonly record struct LeasedBytes(Lease Lease, int SizeBytes)
{
    public Span<byte> Span => Lease.Span[..SizeBytes];

    public Memory<byte> Memory => Lease.Memory[..SizeBytes];

    public void Release() => Lease.Release();
}
