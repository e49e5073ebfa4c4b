using System;
using System.IO;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;

namespace Testbed.Net;

/// <summary>
/// The engine's memory for one operation of a store. The engine reuses the memory after a timeout, while the
/// request may still run. Each later access therefore throws. Thread-safe.
/// </summary>
internal sealed class LentMemory(Memory<byte> memory)
{
    private readonly Lock _lock = new();
    private Task _filling = Task.CompletedTask;    // guarded by _lock
    private bool _isReturned;                      // guarded by _lock

    public int Length => memory.Length;

    public static LentMemory ToRead(ReadOnlyMemory<byte> content) => new(MemoryMarshal.AsMemory(content));

    /// <summary>Returns the count of copied bytes, which is 0 at the end.</summary>
    public int CopyTo(int position, Span<byte> target)
    {
        lock (_lock)
        {
            ThrowIfReturned();
            var count = Math.Clamp(memory.Length - position, 0, target.Length);
            memory.Span.Slice(Math.Min(position, memory.Length), count).CopyTo(target);
            return count;
        }
    }

    public void CopyFrom(int position, ReadOnlySpan<byte> source)
    {
        lock (_lock)
        {
            ThrowIfReturned();
            source.CopyTo(memory.Span[position..]);
        }
    }

    /// <summary>Reads exactly this many bytes. The stream must end its read at a cancellation.</summary>
    public Task Fill(Stream source, int count, CancellationToken cancel)
    {
        lock (_lock)
        {
            ThrowIfReturned();
            return _filling = source.ReadExactlyAsync(memory[..count], cancel).AsTask();
        }
    }

    /// <summary>Completes when no other thread can touch the memory.</summary>
    public Task TakeBack()
    {
        lock (_lock)
        {
            _isReturned = true;
            return Task.WhenAny(_filling);
        }
    }

    private void ThrowIfReturned()
    {
        if (_isReturned)
        {
            throw new OperationCanceledException();
        }
    }
}
