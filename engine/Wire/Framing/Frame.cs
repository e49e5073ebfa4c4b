using System;
using Testbed.Foundation;

namespace Testbed.Wire;

/// <summary>
/// One complete request or response without its size prefix. Several frames may share a reference-counted
/// buffer. The receiver of the frame must release <see cref="Buffer"/> exactly once.
/// </summary>
public readonly struct Frame(Lease buffer, int start, int sizeBytes)
{
    public Lease Buffer { get; } = buffer;

    public int SizeBytes { get; } = sizeBytes;

    /// <summary>The frame's bytes, writable: the broker patches batches in place.</summary>
    public Memory<byte> Memory => Buffer.Memory.Slice(start, SizeBytes);
}
