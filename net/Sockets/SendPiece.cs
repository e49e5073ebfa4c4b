using System;
using System.Runtime.InteropServices;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// A non-empty byte range in a send queue, from either a pooled buffer (lease) or a file, never both. The
/// piece retains its buffer or file until <see cref="LetGo"/> is called.
/// </summary>
internal readonly record struct SendPiece(Lease? Lease, LogFile? File, long Start, int Count)
{
    /// <summary>Returns the range of the buffer without its first <paramref name="skip"/> bytes.</summary>
    public ArraySegment<byte> BytesFrom(int skip)
    {
        Invariant.Assert(Lease is not null);
        var isArray = MemoryMarshal.TryGetArray<byte>(Lease.Memory, out var whole);
        Invariant.Assert(isArray);
        return whole.Slice((int)Start + skip, Count - skip);
    }

    public void LetGo()
    {
        Lease?.Release();
        File?.EndSend();
    }
}
